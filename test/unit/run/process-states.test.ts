import { existsSync } from 'node:fs';
import { expect, it } from 'vitest';
import { prepareScenario } from '../../../src/api/inputs.ts';
import { defineProtocol, type Message, type PeerHost } from '../../../src/contract/index.ts';
import { statesAfter } from '../../../src/report/pictures/shown-states.ts';
import { statesOf } from '../../../src/report/pictures/states.ts';
import { type RunOptions, runCase, traceOf, withDescribingTrace } from '../../../src/run/index.ts';
import { protocolSystem } from '../../../src/run/setup/protocol-system.ts';
import { unreadState } from '../../../src/simulator/index.ts';
import { statedOptions, withCode } from '../../support/run-options.ts';

type Packet = { kind: 'data'; message: Message };
type State = (sent: Message[], host: PeerHost<Packet>) => unknown;

const optionsOf = (yaml: string) => statedOptions(prepareScenario(yaml, {}));

function record(options: RunOptions) {
  const { details } = runCase({ ...options, keepsTrace: true });
  const { entries } = traceOf(withDescribingTrace(options, details));
  expect(entries.filter(({ what }) => what !== 'state').length).toBe(traceOf(details).entries.length);
  const states = entries.filter(({ what }) => what === 'state');
  const ofFirstNode = states.filter(({ node }) => node === 1).map(({ detail }) => detail);
  return { digest: details.digest, entries, states, ofFirstNode };
}

function recordPeers(state?: State, more = '', rooms = 'general') {
  const protocol = defineProtocol<Packet>({
    name: 'send-to-all',
    peer(host) {
      const sent: Message[] = [];
      return {
        broadcast(message) {
          sent.push(message);
          host.observe.printed(`${sent.length}`);
          for (const peer of host.peers) host.send(peer, { kind: 'data', message });
        },
        receive: (_from, { message }) => host.deliver(message),
        ...(state && { state: () => state(sent, host) }),
      };
    },
  });
  const options = optionsOf(`protocol: eager-reliable
model: { failures: crash-recovery }
topology: { clients: 2, rooms: [${rooms}] }
operations: [{ at: 10ms, client: c1, broadcast: general }, { at: 50ms, client: c1, broadcast: general }]
${more}`);
  return record(withCode(options, protocolSystem(protocol)));
}

it('traces each new state, with the digest of a run without state()', () => {
  const { digest, ofFirstNode } = recordPeers((sent) => sent);
  expect(ofFirstNode.slice(0, 3)).toEqual([[], ['c1-1'], ['c1-1', 'c1-2']]);
  expect(digest).toBe(recordPeers().digest);
});

it('a peer in several rooms has a state for each', () => {
  expect(recordPeers(() => 1, '', 'general, other').ofFirstNode[0]).toEqual({ general: 1, other: 1 });
});

it.each<[string, State]>([
  ['state() throws SyntaxError', () => JSON.parse('')],
  ['state() calls host.random', (_, host) => host.random('a')],
  ['state() calls host.setTimer', (_, host) => host.setTimer('a', 1, () => {})],
  ['state() calls fs.existsSync', () => existsSync('.')],
  ['the run differs', (sent) => sent.pop()],
])('a faulty state() shows "%s", and has no effect', (text, state) => {
  const { digest, ofFirstNode } = recordPeers(state);
  expect(ofFirstNode[0]).toContain(text);
  expect(digest).toBe(recordPeers().digest);
});

it('ends a state() that loops', () => {
  const loop = () => {
    for (;;);
  };
  expect(recordPeers(loop, 'limits: { handler: 100ms }').ofFirstNode[0]).toContain('must terminate');
});

it('a page shows a crashed node as down, without the state of its interrupted handler', () => {
  const crash = 'faults: [{ after: { sent: data, from: c1 }, crash: c1, restart: 10ms }]';
  const { entries } = recordPeers((sent) => ({ id: 1, sent }), crash);
  expect(statesOf(entries, [1], [], 1e6)[0]?.slice(0, 4)).toMatchObject([
    { change: 'boots' },
    { kind: 'down' },
    { change: 'boots' },
    { change: 'sent gains c1-2', fields: [{ isChanged: false }, { text: '[c1-2]', isChanged: true }] },
  ]);
});

it('a page shows the next recorded state in place of an unread one, and no change across the gap', () => {
  const entry = (event: number, node: number, detail: unknown) =>
    ({ event, cause: event, atUs: event, node, other: 0, what: 'state', detail }) as const;
  const entries = [entry(1, 1, unreadState), entry(2, 2, unreadState), entry(9, 1, { head: 7 })];
  const states = statesOf(entries, [1, 2], [], 1e6);
  expect(statesAfter(states, 5)).toEqual([
    { node: 0, state: { event: 9, kind: 'up', fields: [{ path: 'head', text: '7', isChanged: false }], change: '' } },
  ]);
});

it('a full page keeps the states of the timeline, and marks the gap', () => {
  const { entries } = recordPeers((sent) => sent);
  expect(statesOf(entries, [1], [2], 120)).toMatchObject([[{ change: 'boots' }, { kind: 'omitted' }]]);
});

it.each([
  ...['best-effort', 'eager-reliable', 'uniform-reliable', 'causal', 'fixed-sequencer', 'skeen', 'chain-replication'],
  ...['viewstamped-replication', 'zab', 'newsfeed', 'chat-server', 'raft-chat'],
])('each process of %s has a state() that leaves the digest as it is', (name) => {
  const { entries, states } = record(
    optionsOf(`protocol: ${name}\ntopology: { clients: 3 }\nworkload: { broadcasts: 5 }`),
  );
  const boots = entries.filter(({ what }) => what === 'boot');
  expect(boots.filter((boot) => !states.some(({ event }) => event === boot.event))).toEqual([]);
  expect(JSON.stringify(states)).not.toContain('state()');
});
