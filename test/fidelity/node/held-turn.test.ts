/** A held turn of the event loop gives the order that real Node has if its process stalls just before that turn. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { runAlone } from '../../support/single-program.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const server = fileURLToPath(new URL('programs/held-turn.cjs', import.meta.url));

/** The request B arrives during the hold. */
interface Race {
  /** What the request A waits for between its callbacks. */
  readonly waits: string;
  /** Counted from the turn that reads A. */
  readonly turn: number;
  /** The last callback before that turn. */
  readonly after: string;
  readonly connection: 'open' | 'new';
}

async function realOrder({ waits, after, connection }: Race): Promise<string> {
  const child = spawn(process.execPath, [server], { env: { WAITS: waits, STALL: after, PORT: '0' } });
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  const nextLine = async (): Promise<string> => String((await lines.next()).value);
  const sockets: Socket[] = [];
  try {
    const port = Number(await nextLine());
    const open = async () => {
      const socket = connect(port, '127.0.0.1').on('error', () => {});
      sockets.push(socket);
      await once(socket, 'connect');
      return socket;
    };
    const first = await open();
    const second = await open();
    expect(await nextLine()).toBe('connected');
    if (after === 'connected') expect(await nextLine()).toBe('stalled');
    await new Promise((resolve) => first.write('A', resolve));
    if (after !== 'connected') expect(await nextLine()).toBe('stalled');
    await once((connection === 'new' ? await open() : second).end('B'), 'finish');
    child.stdin.write('\n');
    return await nextLine();
  } finally {
    child.kill();
    for (const socket of sockets) socket.destroy();
  }
}

function simulatedOrder({ waits, turn, connection }: Race): string | undefined {
  const folder = temporaryFolder({
    'server.cjs': readFileSync(server, 'utf8'),
    'peer.cjs': `const open = () => require('node:net').connect(3000, 'main');
      const first = open(), second = open();
      setTimeout(() => first.write('A'), 1000);
      setTimeout(() => ${connection === 'new' ? 'open()' : 'second'}.end('B'), 1050);`,
  });
  const programs = {
    main: { run: './server.cjs', env: { WAITS: waits, PORT: '3000' } },
    peer: { run: './peer.cjs', after: ['main'] },
  };
  const faults = [{ at: '500ms', hold: 'main', 'waits-for': 'turn', step: turn, for: '200ms' }];
  return runAlone(folder, '', { within: '2s', faults, scenario: { programs } }).lines.at(-1);
}

const immediates = 'immediate immediate immediate immediate';

const turns = [
  { waits: immediates, turn: 1, after: 'connected' },
  { waits: immediates, turn: 2, after: 'A1' },
  { waits: immediates, turn: 3, after: 'A2' },
  { waits: 'timer timer immediate', turn: 3, after: 'A1' },
  { waits: 'timer immediate immediate', turn: 3, after: 'A1' },
];

it.each(turns.flatMap((turn) => (['open', 'new'] as const).map((connection) => ({ ...turn, connection }))))(
  'turn $turn of a request that waits for $waits, with B on a connection that is $connection',
  async (race) => {
    const expected = await realOrder(race);
    expect(expected).toMatch(/A0.*B0/);
    expect(simulatedOrder(race)).toBe(expected);
  },
);
