/** Checkouts of a small protocol, and the results of `explore --base`. */
import { resolve } from 'node:path';
import type { LongerRuns, Trial } from '../../src/judge/gate.ts';
import { tuttiIn } from './scenario-folder.ts';
import { temporaryFolder } from './temporary-folder.ts';

export const deliver = 'host.deliver(message);';
export const twice = deliver + deliver;

/** A protocol that never retransmits. `count` is the number of packets that a peer has received. */
export function checkout({ receive = deliver, claim = '', keys = {} } = {}): string {
  const code = `export default defineProtocol({
    name: 'flood',
    model: { failures: 'crash-stop' },
    guarantees: { order: 'none', uniform: false, persisted: false, ${claim} },
    peer(host) {
      let count = 0;
      return {
        broadcast: (message) => host.peers.forEach((peer) => host.send(peer, { kind: 'data', message })),
        receive(_, { message }) { count++; ${receive} },
      };
    },
  });`;
  const scenario = { name: 'flood', protocol: './flood.ts', topology: { clients: 3 }, workload: { broadcasts: 4 } };
  return temporaryFolder({
    'flood.ts': `import { defineProtocol } from 'tutti/contract';\n${code}`,
    'tutti.yaml': JSON.stringify({ ...scenario, ...keys }),
  });
}

/** Bodies for the `sync` of `chatCheckout`. All but the first answer at once. */
export const syncs = {
  first: 'sync(done);',
  never: 'done();',
  after: (delayUs: number) => `done(); host.setTimer('sync-' + count, ${delayUs}, () => sync(() => {}));`,
  /** At the next full second, plus `offsetUs`. */
  eachSecond: (offsetUs: number) =>
    `done(); host.setTimer('sync-' + count, 1e6 - ((host.monotonicUs() + 1e6 - ${offsetUs}) % 1e6), () => sync(() => {}));`,
  every: (messages: number) => `if (count % ${messages} === 0) sync(done); else done();`,
};

/** The shipped chat server, with another way to sync a message. `count` is the number of messages so far. */
export function chatSource(sync: string): string {
  return `import { chatServer } from ${JSON.stringify(resolve('src/protocols/chat-server/index.ts'))};
  const bound = (object) => new Proxy({}, { get: (own, key) =>
    own[key] ?? (typeof object[key] === 'function' ? object[key].bind(object) : object[key]) });
  function withOwnSync(host) {
    // The server also syncs when it starts.
    let count = -1;
    const disk = Object.assign(bound(host.disk), { sync(file, done) {
      const sync = (then) => host.disk.sync(file, then);
      if (++count === 0) return sync(done);
      ${sync}
    } });
    return Object.assign(bound(host), { disk });
  }
  const { diskReader, mutants, ...protocol } = chatServer;
  export default { ...protocol, name: 'chat', layout: (topology) => protocol.layout(topology).map((node) =>
    node.role === 'client' ? node : { ...node, boot: (host) => node.boot(withOwnSync(host)) }) };`;
}

/** The server loses power long after the last of six messages. */
export function chatCheckout(sync: string, keys = {}): string {
  const scenario = {
    name: 'chat',
    protocol: './chat.mjs',
    topology: { clients: 4, rooms: 1 },
    operations: [1, 2, 3, 4, 5, 6].map((nth) => ({ at: `${nth}s`, client: 'c1', broadcast: 'general' })),
    faults: [{ at: '7s', 'power-loss': 'chat1', restart: '200ms' }],
  };
  return temporaryFolder({ 'chat.mjs': chatSource(sync), 'tutti.yaml': JSON.stringify({ ...scenario, ...keys }) });
}

interface Entry {
  readonly name: string;
  readonly status: string;
  readonly file: string;
  readonly trial?: Trial;
  readonly longerRuns?: LongerRuns;
}

export function entriesIn(json: string): readonly Entry[] {
  return JSON.parse(json).scenarios[0].entries;
}

/** `statuses` maps the name of each entry to its status. */
export async function gate(change: string, base: string, options: readonly string[] = ['--seeds', '1']) {
  const { code, out } = await tuttiIn(change, [
    'explore',
    '-w',
    '0',
    '--no-shrink',
    '--json',
    '--base',
    base,
    ...options,
  ]);
  const entries = entriesIn(out);
  return { code, entries, statuses: Object.fromEntries(entries.map(({ name, status }) => [name, status])) };
}
