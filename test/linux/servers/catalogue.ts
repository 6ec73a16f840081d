/** The servers of this folder, for its test and for `npm run bench linux`. */
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { findBinary } from '../../../src/programs/binaries.ts';

export interface Server {
  /** The folder of its scenario. */
  readonly name: string;
  /** A command, or a file in that folder. */
  readonly binary: string;
  readonly install: string;
  /** It takes a few seconds, and needs no library of this folder's package.json. */
  readonly isCheap?: boolean;
}

export const servers: readonly Server[] = [
  { name: 'bun', binary: 'bun', install: 'micromamba install -c conda-forge bun' },
  { name: 'celery', binary: '.venv/bin/celery', install: 'see test/linux/servers/README.md' },
  { name: 'deno', binary: 'deno', install: 'micromamba install -c conda-forge deno' },
  { name: 'ejabberd', binary: 'ejabberdctl', install: 'apt-get install ejabberd' },
  { name: 'elixir', binary: 'elixir', install: 'micromamba install -c conda-forge elixir' },
  { name: 'haproxy', binary: 'haproxy', install: 'apt-get install haproxy' },
  { name: 'kafka', binary: 'libs/kafka_2.13-3.9.0.jar', install: 'see test/linux/servers/README.md' },
  { name: 'mariadb', binary: 'mariadbd', install: 'apt-get install mariadb-server' },
  { name: 'mongodb', binary: 'mongod', install: 'micromamba install -c conda-forge mongodb' },
  { name: 'mosquitto', binary: 'mosquitto', install: 'apt-get install mosquitto' },
  { name: 'nginx', binary: 'nginx', install: 'apt-get install nginx', isCheap: true },
  { name: 'rabbitmq', binary: 'rabbitmq-server', install: 'apt-get install rabbitmq-server' },
  { name: 'rails', binary: 'puma', install: 'apt-get install puma ruby-rails ruby-sqlite3' },
  { name: 'signalr', binary: 'image/index.json', install: 'see test/linux/servers/README.md' },
  { name: 'tokio', binary: 'target/release/server', install: 'see test/linux/servers/README.md' },
  { name: 'zookeeper', binary: '/usr/share/zookeeper/bin/zkServer.sh', install: 'apt-get install zookeeper' },
];

export function folderOf({ name }: Server): string {
  return resolve('test/linux/servers', name);
}

export function isInstalled(server: Server): boolean {
  const folder = folderOf(server);
  return existsSync(join(folder, server.binary)) || findBinary(server.binary, folder) !== undefined;
}
