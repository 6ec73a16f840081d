/** Checkouts of a small protocol, and the results of `explore --base`. */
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

interface Entry {
  readonly name: string;
  readonly status: string;
  readonly file: string;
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
