/** Finds the Ubuntu packages that a scenario's commands need. The scenario may be unfinished, so it is not loaded. */
import { command, simpleCommandsOf } from './command.ts';
import type { Path, SourceDocument } from './source.ts';

/** The packages of well-known binaries, on Debian and Ubuntu. */
export const debianPackages: ReadonlyMap<string, string> = new Map([
  ['redis-server', 'redis-server'],
  ['postgres', 'postgresql'],
  ['initdb', 'postgresql'],
  ['nats-server', 'nats-server'],
  ['etcd', 'etcd-server'],
  ['redis-sentinel', 'redis-sentinel'],
  ['mariadbd', 'mariadb-server'],
  ['memcached', 'memcached'],
  ['mosquitto', 'mosquitto'],
  ['rabbitmq-server', 'rabbitmq-server'],
  ['ejabberdctl', 'ejabberd'],
  ['nginx', 'nginx'],
  ['haproxy', 'haproxy'],
  ['pgbouncer', 'pgbouncer'],
  ['elixir', 'elixir'],
  ['python3', 'python3'],
  ['java', 'default-jre-headless'],
]);

const keysWithCommands = ['exec', 'setup', 'ready', 'commands', 'upgrade'];

export function packagesOf(scenario: SourceDocument): readonly string[] {
  const names = scenario
    .keysAt(['programs'])
    .filter((program) => !scenario.has(['programs', program, 'image']))
    .flatMap((program) => keysWithCommands.flatMap((key) => binariesAt(['programs', program, key], scenario)));
  return [...new Set(names.flatMap((name) => debianPackages.get(name) ?? []))];
}

function binariesAt(path: Path, scenario: SourceDocument): readonly string[] {
  const value: unknown = scenario.nodeAt(path)?.toJSON();
  const words = command().safeParse(Array.isArray(value) ? value.map(String) : value).data;
  if (words === undefined) return scenario.keysAt(path).flatMap((key) => binariesAt([...path, key], scenario));
  return simpleCommandsOf(words).map(([name = '']) => name.replace(/.*\//, ''));
}
