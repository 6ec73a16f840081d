import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { defined } from '../../../base/assert.ts';
import { tuttiCommand } from '../../../base/files/package-manager.ts';
import { shellQuoted } from '../../../base/shell.ts';
import { type ClusterConfig, clusterOf, readConfig, urlOf } from '../../../cluster/config.ts';
import { initFolder } from '../../../cluster/data-folder.ts';
import { HistoryFile } from '../../../cluster/history.ts';
import {
  ensureLocalCluster,
  localFolder,
  localPortCount,
  type ServerProcess,
  spawnServer,
} from '../../../cluster/local.ts';
import { serve } from '../../../cluster/server.ts';
import type { Protocol } from '../../../contract/index.ts';
import { ExitCode } from '../../../judge/exit-codes.ts';
import { InputError } from '../../../scenario/errors.ts';
import { didYouMean } from '../../../scenario/values/wording.ts';
import { registry } from '../../../search/load/built-in-protocols.ts';
import { callSite, describeThrown } from '../../../simulator/sandbox/stack-trace.ts';
import { pickOne } from '../../errors.ts';
import { defineCommand, type OptionValues, parseCount } from '../../options.ts';
import { stopSignals, type Terminal, watchInterrupts } from '../../terminal.ts';

const localOptions = {
  data: { value: 'folder', help: `the folder of the local cluster (default: ${localFolder})` },
  port: {
    value: 'number',
    help: `the first of ${localPortCount} ports of a new local cluster (default: 7400)`,
  },
} as const;

const serveOptions = {
  ...localOptions,
  init: { help: 'create the data folder of a new node, and exit' },
  bind: { value: 'host', help: 'listen on this host instead of the configured hosts' },
  insecure: { help: 'allow addresses beyond loopback without TLS' },
  history: { value: 'file', help: 'log each message that the node applies to this file, for tutti check' },
  mutant: {
    value: 'name',
    help: 'run a variant of the protocol with a known bug; use it only with data that you can afford to lose',
  },
} as const;

type ServeRequest = OptionValues<typeof serveOptions>;

export const serveCommand = defineCommand({
  arguments: [
    {
      syntax: '[config]',
      help: `the cluster's YAML configuration file`,
    },
    { syntax: '[node]', help: 'the node of the configuration to run' },
  ],
  options: serveOptions,
  example: 'tutti cluster serve cluster.yaml s1r1',
  details: `Without arguments, this runs a small local cluster, with one process for each node. You can use its
configuration as a template.

Exit codes:
  0  stopped by Ctrl-C or SIGTERM
  1  the protocol has thrown an exception, or has left a rejection unhandled
  2  wrong options or configuration, or folder, disk or port cannot be used`,
  async action(file: string | undefined, node: string | undefined, request, terminal) {
    const isLocal = file === undefined;
    const misplaced = Object.keys(request).find((name) => name in localOptions !== isLocal);
    if (misplaced !== undefined)
      throw InputError.of(
        `--${misplaced}`,
        isLocal ? 'needs a configuration and a node' : 'is only for the local cluster',
      );
    const stop = new AbortController();
    const interrupts = watchInterrupts(stopSignals, () => stop.abort());
    try {
      return await (file === undefined
        ? serveLocal(request, terminal, stop)
        : serveNode(file, node, request, terminal, stop));
    } finally {
      interrupts.stop();
    }
  },
});

async function serveNode(
  file: string,
  node: string | undefined,
  request: ServeRequest,
  terminal: Terminal,
  stop: AbortController,
): Promise<ExitCode> {
  const config = readConfig(file);
  const cluster = clusterOf(config, await protocolOf(config, request.mutant));
  const names = cluster.servers.map(({ spec }) => spec.name);
  if (node === undefined)
    throw InputError.of('tutti cluster serve', 'the node is missing', `one of ${names.join(', ')}`);
  const name = pickOne('tutti cluster serve', node, names);
  const self = defined(cluster.servers[names.indexOf(name)], 'the chosen server');
  if (request.init) {
    await initFolder(cluster, self);
    terminal.print(`${self.folder} is ready. Start ${name} without --init.`);
    return ExitCode.ok;
  }
  // A node of the local cluster exits when its parent process does, even if the parent is killed.
  process.on('disconnect', () => stop.abort()).channel?.unref();
  if (process.send !== undefined && !process.connected) stop.abort();
  const log = (line: string) => terminal.log(`${new Date().toISOString()} ${name} ${line}`);
  // This includes unhandled rejections. Node's own report has the lines of the compiled code.
  process.on('uncaughtExceptionMonitor', (thrown) => {
    const site = callSite(thrown);
    log(`ends after an exception: ${describeThrown(thrown)}${site === undefined ? '' : ` (${site})`}`);
  });
  const url = urlOf(self, cluster);
  const history = request.history === undefined ? undefined : new HistoryFile(request.history, () => stop.abort());
  await serve(cluster, self, {
    observer: history?.observer(name),
    log,
    signal: stop.signal,
    bind: request.bind,
    isInsecure: request.insecure,
    onListening() {
      log(
        `runs as process ${process.pid}${url ? `, clients on ${url}` : ''}${self.admin ? `, admin on ${self.admin.text}` : ''}`,
      );
      if (process.connected) process.send?.('listening');
    },
  });
  history?.close();
  return ExitCode.ok;
}

async function protocolOf(
  { protocol: name, pathOf, errorAt }: ClusterConfig,
  mutant: string | undefined,
): Promise<Protocol> {
  // Imported only when needed, because the loader of protocol files imports the whole simulator.
  const protocol = /[./\\]/.test(name)
    ? (await import('../../../search/load/load-protocol.ts')).loadRealProtocol(resolve(pathOf(name)))
    : registry.get(name);
  if (protocol === undefined)
    throw errorAt(
      ['protocol'],
      `unknown protocol "${name}"${didYouMean(name, [...registry.keys()])}`,
      'write raft-chat, or a file: ./my-protocol.ts',
    );
  const { mutants = {} } = protocol;
  if (mutant === undefined) return protocol;
  const chosen = pickOne('--mutant', mutant, Object.keys(mutants));
  return defined(mutants[chosen], 'the chosen mutant').apply(protocol);
}

/** The delay before a node is restarted. `failed` applies after an error that may be temporary, such as a full disk. */
const restartMs = { killed: 1_000, failed: 10_000 };

async function serveLocal(
  { data = localFolder, port = '7400' }: ServeRequest,
  terminal: Terminal,
  stop: AbortController,
): Promise<ExitCode> {
  const first = parseCount('--port', port, 1, 65_536 - localPortCount);
  const file = await ensureLocalCluster(data, {
    ports: Array.from({ length: localPortCount }, (_, nth) => first + nth),
  });
  const names = Object.keys(readConfig(file).nodes);
  const start = (name: string) => spawnServer([file, name], terminal.log);
  const servers = new Map(names.map((name) => [name, start(name)]));
  const { signal } = stop;
  // SIGKILL is safe, because nodes recover from their disks. A paused node would not handle SIGTERM.
  const killAll = () => servers.forEach(({ child }) => void child.kill('SIGKILL'));
  signal.addEventListener('abort', killAll);
  const failures = (await Promise.all([...servers.values()].map(({ isListening }) => isListening))).filter(
    (is) => !is,
  ).length;
  // One failed node is tolerated: the cluster works without it, and `supervise` restarts it.
  if (failures > 1 || signal.aborted) {
    killAll();
    if (signal.aborted) return ExitCode.ok;
    throw InputError.of(file, `${failures} of ${names.length} nodes cannot start`, 'the lines above say why');
  }
  terminal.print(
    `\nThe cluster of ${file} runs. Ctrl-C stops it. In other terminals:\n  ${tuttiCommand()} cluster chat${data === localFolder ? '' : ` --data ${shellQuoted(data)}`}\nKill any node: it starts again, and no message is lost.\n`,
  );
  const supervise = async ([name, server]: [string, ServerProcess]) => {
    for (let end = await server.ended; !signal.aborted; end = await server.ended) {
      const waitMs = end === ExitCode.usage ? restartMs.failed : restartMs.killed;
      terminal.log(`${name} has ended (${end}), and starts again in ${waitMs / 1_000}s`);
      await sleep(waitMs, undefined, { signal }).catch(() => undefined);
      if (signal.aborted) return;
      server = start(name);
      servers.set(name, server);
    }
  };
  await Promise.all([...servers].map(supervise));
  return ExitCode.ok;
}
