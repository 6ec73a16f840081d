/** Facts about the services of a compose file: which are databases, and on which ports they listen. */
import { resolve } from 'node:path';
import { contains } from '../../base/files/folders.ts';
import { kindOfPath, readText } from '../../base/files/read.ts';
import type { TranslatedService } from '../../scenario/compose/translate.ts';
import { servers } from './clients.ts';

export type Services = readonly TranslatedService[];

/** The default ports of the databases and brokers for which tutti has no client, by image name. */
const otherDatabases = new Map([
  ['mysql', 3306],
  ['mysql-server', 3306],
  ['mariadb', 3306],
  ['cockroach', 26257],
  ['cassandra', 9042],
  ['scylla', 9042],
  ['couchdb', 5984],
  ['elasticsearch', 9200],
  ['memcached', 11211],
  ['etcd', 2379],
  ['zookeeper', 2181],
  ['cp-zookeeper', 2181],
]);

/** The image's name without registry, account and tag. A built image counts as the image that it extends. */
function imageOf({ definition: { image = '', build } }: TranslatedService): string {
  const dockerfile = build && resolve(build.context, build.dockerfile ?? 'Dockerfile');
  const text = dockerfile && kindOfPath(dockerfile) === 'file' ? readText(dockerfile) : '';
  const base = [...text.matchAll(/^FROM +(?:--\S+ +)*(\S+)/gim)].at(-1)?.[1] ?? image;
  return base.replace(/.*\//, '').replace(/[:@].*/, '');
}

/** Returns the service's key in `servers`, or undefined if tutti has no client for its image. */
export function serverOf(service: TranslatedService): string | undefined {
  const image = imageOf(service);
  return Object.keys(servers).find((key) => servers[key]?.images.includes(image));
}

/** Undefined unless the image is a known database or broker. */
export function databasePortOf(service: TranslatedService): number | undefined {
  return servers[serverOf(service) ?? '']?.port ?? otherDatabases.get(imageOf(service));
}

export function isDatabase(service: TranslatedService): boolean {
  return databasePortOf(service) !== undefined;
}

/** Returns the services that run a server of `servers`, with the primary first. */
export function membersOf(server: string | undefined, all: Services): Services {
  const services = all.filter((service) => server !== undefined && serverOf(service) === server);
  const waitsForOther = ({ definition }: TranslatedService) =>
    services.some(({ service }) => definition.depends_on?.[service]);
  // A setup job that creates topics or users has the image of its server, but no ports.
  const isJob = (service: TranslatedService) => waitsForOther(service) && service.definition.ports === undefined;
  const isReplica = (service: TranslatedService) =>
    waitsForOther(service) || service.settings().has('replicaof') || service.settings().has('slaveof');
  return services
    .filter((service) => !isJob(service))
    .sort((one, other) => Number(isReplica(one)) - Number(isReplica(other)));
}

/** The TCP ports that the compose file shows inside the container. Ports for TLS, such as 443 and 8443, come last. */
export function portsOf({ definition: { ports = [], expose = [], environment } }: TranslatedService): number[] {
  const published = ports.filter(({ protocol }) => protocol !== 'udp').map(({ target }) => target);
  const all = [environment?.PORT, ...published, ...expose].map(Number).filter((port) => port > 0);
  return [...new Set(all)].sort((one, other) => Number(one % 1000 === 443) - Number(other % 1000 === 443));
}

/** Returns the service that runs this file in a container: its image is built from the file, or it mounts the file. */
export function containerOf(file: string, all: Services): TranslatedService | undefined {
  const hasFile = ({ definition: { build, volumes = [] } }: TranslatedService) =>
    [build?.context, ...volumes.map(({ source }) => source)].some((path) => path && contains(path, resolve(file)));
  const services = all.filter((service) => !isDatabase(service) && hasFile(service));
  // A worker or a migration has the same files, but no port.
  return services.find((service) => portsOf(service).length > 0) ?? services[0];
}

/** Returns the service, and all services that cannot start without it. */
export function withDependents(service: TranslatedService, all: Services): Services {
  const found = new Set([service]);
  // The loop also visits the services that it adds.
  for (const { service: name } of found)
    for (const other of all) if (other.definition.depends_on?.[name]) found.add(other);
  return [...found];
}
