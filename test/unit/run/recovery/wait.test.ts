/** A correct protocol passes however slow it is, because every end of a run waits. */
import { expect, it } from 'vitest';
import { defineProtocol, type Message, withStableStorage } from '../../../../src/contract/index.ts';
import { knownNamesOf, protocolSystem } from '../../../../src/run/index.ts';
import { parseScenario } from '../../../../src/scenario/index.ts';
import { run } from '../../../support/run.ts';
import { optionsOf } from '../../../support/run-options.ts';

type Packet =
  | { kind: 'append'; message: Message }
  | { kind: 'poll'; after: number }
  | { kind: 'news'; after: number; messages: Message[] };

const pollUs = 100_000;

/** Peers poll a durable log, and append each message only after `lingerPolls`. So a repeated probe arrives late. */
function slowLog(lingerPolls: number) {
  return defineProtocol<Packet>({
    name: 'slow-log',
    tiers: {
      log: {
        count: 1,
        boot: (host) =>
          withStableStorage(host, [] as Message[], ({ retrieved: log, store }) => {
            let durable = 0;
            const save = (length: number) => store(log, () => (durable = length));
            save(log.length);
            return {
              receive(from, packet) {
                const isNew = packet.kind === 'append' && !log.some(({ id }) => id === packet.message.id);
                if (isNew) save(log.push(packet.message));
                if (packet.kind !== 'poll' || packet.after >= durable) return;
                host.send(from, { kind: 'news', after: packet.after, messages: log.slice(packet.after, durable) });
              },
            };
          }),
      },
    },
    peer(host) {
      const log = host.tiers.log![0]!;
      const outbox: Message[] = [];
      let cursor = 0;
      let lingered = 0;
      function poll() {
        host.setTimer('poll', pollUs, poll);
        lingered = outbox.length > 0 ? lingered + 1 : 0;
        if (lingered > lingerPolls) host.send(log, { kind: 'append', message: outbox[0]! });
        host.send(log, { kind: 'poll', after: cursor });
      }
      host.setTimer('poll', Math.floor(pollUs * host.random('phase')), poll);
      return {
        broadcast: (message) => void outbox.push(message),
        receive(_from, packet) {
          if (packet.kind !== 'news' || packet.after !== cursor) return;
          for (const message of packet.messages) {
            cursor++;
            host.deliver(message);
            if (message.id !== outbox[0]?.id) continue;
            outbox.shift();
            lingered = lingerPolls - (cursor % 5);
          }
        },
      };
    },
  });
}

it.each([
  ['after the restart of a peer', 10, 'faults: [{ at: 3s, crash: log-1 }]'],
  [
    'while the timers are stopped',
    20,
    'network: { latency: { min: 1ms, p50: 200ms, p90: 200ms, p99: 200ms, max: 200ms } }',
  ],
])('a run waits for a probe that is accepted %s', (_, lingerPolls, keys) => {
  const text = `protocol: slow-log\ntopology: { clients: 3, rooms: 1 }\nworkload: { broadcasts: 3 }\n${keys}`;
  const protocol = slowLog(lingerPolls);
  const parsed = parseScenario(text, 'slow.yaml', knownNamesOf([protocol]));
  if ('errors' in parsed) throw new Error(parsed.errors.map(({ message }) => message).join('; '));
  for (let seed = 1; seed <= 20; seed++) {
    const { findings } = run(optionsOf(protocolSystem(protocol), parsed.scenario, `${seed}`));
    expect(findings, `seed ${seed}`).toEqual([]);
  }
});
