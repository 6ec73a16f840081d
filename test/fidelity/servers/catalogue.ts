/** The servers of this folder. */
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { findBinary } from '../../../src/programs/binaries.ts';

export interface Server {
  /** The folder of its scenario. */
  readonly name: string;
  /** A command, or a file in that folder. */
  readonly binary: string;
  readonly install: string;
  /** `.ci/run nightly` installs it, so there its absence is a failure. */
  readonly isInstalledByCi?: true;
}

export const servers: readonly Server[] = [
  { name: 'bun', binary: 'bun', install: 'micromamba install -c conda-forge bun' },
  { name: 'celery', binary: '.venv/bin/celery', install: 'see test/fidelity/servers/README.md' },
  { name: 'deno', binary: 'deno', install: 'micromamba install -c conda-forge deno' },
  { name: 'ejabberd', binary: 'ejabberdctl', install: 'apt-get install ejabberd' },
  { name: 'elixir', binary: 'elixir', install: 'micromamba install -c conda-forge elixir' },
  { name: 'haproxy', binary: 'haproxy', install: 'apt-get install haproxy' },
  {
    name: 'kafka',
    binary: 'libs/kafka_2.13-3.9.0.jar',
    install: 'see test/fidelity/servers/README.md',
    isInstalledByCi: true,
  },
  { name: 'mariadb', binary: 'mariadbd', install: 'apt-get install mariadb-server' },
  { name: 'mongodb', binary: 'mongod', install: 'micromamba install -c conda-forge mongodb', isInstalledByCi: true },
  { name: 'mosquitto', binary: 'mosquitto', install: 'apt-get install mosquitto', isInstalledByCi: true },
  { name: 'nginx', binary: 'nginx', install: 'apt-get install nginx', isInstalledByCi: true },
  { name: 'rabbitmq', binary: 'rabbitmq-server', install: 'apt-get install rabbitmq-server', isInstalledByCi: true },
  { name: 'rails', binary: 'puma', install: 'apt-get install puma ruby-rails ruby-sqlite3' },
  { name: 'signalr', binary: 'image/index.json', install: 'see test/fidelity/servers/README.md' },
  { name: 'tokio', binary: 'target/release/server', install: 'see test/fidelity/servers/README.md' },
  { name: 'zookeeper', binary: '/usr/share/zookeeper/bin/zkServer.sh', install: 'apt-get install zookeeper' },
];

export function folderOf({ name }: Server): string {
  return resolve('test/fidelity/servers', name);
}

export function isInstalled(server: Server): boolean {
  const folder = folderOf(server);
  return existsSync(join(folder, server.binary)) || findBinary(server.binary, folder) !== undefined;
}

/** Undefined if the server with this name is installed. */
export function whyNotInstalled(name: string): string | undefined {
  const server = servers.find((each) => each.name === name)!;
  return isInstalled(server) ? undefined : `not installed (${server.install})`;
}
