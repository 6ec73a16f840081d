/** The blocks of whole runs of small protocols. */
import { expect, it } from 'vitest';
import { simulate } from '../../../../src/api/index.ts';
import { defineProtocol, type Message, makeMessage } from '../../../../src/contract/index.ts';
import { expectInOrder, printedBlockOf } from '../../../support/block.ts';

type Packet = { kind: 'data'; message: Message } | { kind: 'beat' | 'nudge' };

/** Each peer delivers what `deliveriesOf` makes of a message, and sends each of the `ticks` at its interval. */
function blockOf(deliveriesOf: (message: Message) => Message[], ticks: Record<string, number> = {}): string {
  const protocol = defineProtocol<Packet>({
    name: 'peers',
    model: { links: 'reliable', failures: 'none' },
    guarantees: { order: 'none', persisted: false },
    heartbeats: ['beat'],
    peer(host) {
      const repeat = (kind: 'beat' | 'nudge', everyUs: number) =>
        host.setTimer(kind, everyUs, () => {
          host.send(host.others[0]!, { kind });
          repeat(kind, everyUs);
        });
      for (const kind of ['beat', 'nudge'] as const) if (ticks[kind]) repeat(kind, ticks[kind]);
      return {
        broadcast(message) {
          for (const peer of host.peers) host.send(peer, { kind: 'data', message });
        },
        receive(_, packet) {
          if (packet.kind === 'data') for (const each of deliveriesOf(packet.message)) host.deliver(each);
        },
      };
    },
  });
  const scenario = { topology: { clients: 2, rooms: 1 }, workload: { broadcasts: 1, every: '100ms' } } as const;
  return printedBlockOf(simulate(scenario, { protocol }));
}

it.each([
  [2, 'twice'],
  [3, 'three times'],
  [5, '5 times'],
])('%i copies of a message are delivered %s', (copies, times) => {
  expect(blockOf((message) => Array(copies).fill(message))).toMatch(new RegExp(`c\\d delivered c\\d-1 ${times}\\.`));
});

it('a foreign text is quoted whole', () => {
  const block = blockOf((message) => [message, makeMessage('Somebody', 'joined the room')]);
  expect(block).toMatch(/c\d delivered "Somebody joined the room" in general, but nobody sent it/);
});

it('a node that does not become idle has its last packet, with the cause', () => {
  const block = blockOf((message) => [message], { beat: 20_000, nudge: 1_030_000 });
  expectInOrder(block, /still sends c\d nudge.* Nothing was/, /timer nudge fires/, /c\d → c\d +nudge/);
});
