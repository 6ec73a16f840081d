/** Finds the known servers and the application among the services of a compose file. */
import { resolve } from 'node:path';
import { kindOf, readText } from '../../files/read.ts';
import type { Service } from '../../scenario/compose/project.ts';
import type { TranslatedService } from '../../scenario/compose/translate.ts';
import { type Endpoint, servers } from './clients.ts';

/** The key in `servers`. The image decides, then the base of a build, and for an image of another name the service. */
export function serverOf({ name, definition }: TranslatedService): string | undefined {
  const image = definition.build === undefined ? definition.image : lastInstruction(definition, 'FROM');
  const repository = image?.replace(/@.*/, '').replace(/:[^/:]*$/, '');
  const named = (text = '') =>
    Object.keys(servers).find((key) =>
      servers[key]?.images.some((word) => `-${text}`.replace(/\W|_/g, '-').endsWith(`-${word}`)),
    );
  return named(repository) ?? (definition.build === undefined ? named(name) : undefined);
}

/**
 * The service that users reach: a built one that publishes a port, or else a proxy in front of one. A project without
 * builds and known servers has its application in an image.
 */
export function applicationOf(programs: readonly TranslatedService[]): TranslatedService | undefined {
  const others = programs.filter((program) => serverOf(program) === undefined);
  const built = others.filter(({ definition }) => definition.build !== undefined);
  const proxies = others.filter(({ definition }) => built.some(({ service }) => definition.depends_on?.[service]));
  const candidates = built.length === 0 && others.length === programs.length ? others : [...built, ...proxies];
  return candidates.find(({ definition }) => definition.ports?.length) ?? candidates[0];
}

/** Inside its container. */
export function portOf({ definition, settings }: TranslatedService): string | undefined {
  const port = definition.ports?.[0]?.target ?? definition.expose?.[0] ?? settings().get('PORT');
  return /^\d+/.exec(`${port ?? lastInstruction(definition, 'EXPOSE')}`)?.[0];
}

export function endpointOf({ name: host, settings }: TranslatedService): Endpoint {
  const values = settings();
  const find = (names: readonly string[]) => names.find((name) => values.get(name));
  return {
    host,
    value: (...names) => values.get(find(names) ?? ''),
    reference: (...names) => find(names) && `\${${host}.${find(names)}}`,
  };
}

/** Its first argument in the service's Dockerfile. */
function lastInstruction({ build }: Service, instruction: string): string | undefined {
  const file = build && resolve(build.context, build.dockerfile ?? 'Dockerfile');
  if (file === undefined || kindOf(file) !== 'file') return undefined;
  return [...readText(file).matchAll(new RegExp(`^${instruction} +(?:--\\S+ +)*(\\S+)`, 'gim'))].at(-1)?.[1];
}
