/** UDP between the network stacks of several machines. */
import { expect, it } from 'vitest';
import { isFailure } from '../../../../src/programs/machine/failure.ts';
import type { InetAddress } from '../../../../src/programs/machine/network/calls.ts';
import { addressOf } from '../../../../src/programs/machine/network/index.ts';
import type { NetworkStack } from '../../../../src/programs/machine/network/stack.ts';
import { TestNetwork } from '../../../support/test-network.ts';

const web1 = { address: addressOf(1), port: 80 };
const loadBalancer = { address: '10.96.0.1', port: 80 };

function open({ udp: { calls } }: NetworkStack, port = 0) {
  const id = calls.socket('inet');
  calls.bind(id, { address: '0.0.0.0', port });
  const receive = () => calls.receive(id, false);
  return {
    connect: (to: InetAddress) => calls.connect(id, to),
    send: (text: string, to?: InetAddress) => calls.send(id, Buffer.from(text), to),
    receive,
    /** The queued datagrams, up to the first error. */
    texts(): string[] {
      const texts = [];
      for (let next = receive(); !isFailure(next); next = receive()) texts.push(Buffer.from(next.bytes).toString());
      return texts;
    },
  };
}

it('passes loss, duplication and reordering on to the receiver', () => {
  const network = new TestNetwork();
  const [server, client] = [open(network.boot(1), 80), open(network.boot(3))];
  const fates = [[], [30], [10, 20], [40]];
  network.fate = () => fates.shift()!;
  for (const text of ['lost', 'late', 'twice', '']) client.send(text, web1);
  network.run();
  expect(server.texts()).toEqual(['twice', 'twice', 'late', '']);
});

it('reports the port of a dead process once, and only to a connected socket', () => {
  const network = new TestNetwork();
  const [server, client] = [network.boot(1), network.boot(3)];
  const [connected, unconnected] = [open(client), open(client)];
  open(server, 80);
  server.processEnded();
  connected.connect(web1);
  connected.send('a');
  unconnected.send('b', web1);
  network.run();
  const results = [connected.receive(), connected.receive(), unconnected.receive()];
  expect(results).toEqual([{ errno: 'ECONNREFUSED' }, { errno: 'EAGAIN' }, { errno: 'EAGAIN' }]);
});

it.each([
  ['down', { errno: 'ENETUNREACH' }],
  ['silent', undefined],
] as const)('neither sends nor receives while the link is %s', (link, result) => {
  const network = new TestNetwork();
  const offline = network.boot(1);
  const [server, client] = [open(offline, 80), open(network.boot(3), 81)];
  offline.setLink(link);
  client.send('a', web1);
  expect(server.send('b', { address: addressOf(3), port: 81 })).toEqual(result);
  network.run();
  expect([server.texts(), client.texts(), network.sent.length]).toEqual([[], [], 1]);
});

it('drops datagrams while the receive buffer is full', () => {
  const network = new TestNetwork();
  const [server, client] = [open(network.boot(1), 80), open(network.boot(3))];
  for (const count of [10, 10]) {
    for (let nth = 0; nth < count; nth++) client.send('a'.repeat(60_000), web1);
    network.run();
    expect(server.texts()).toHaveLength(4);
  }
});

it('keeps a flow on one instance while that instance runs, and answers from the address of the load balancer', () => {
  const network = new TestNetwork('round-robin');
  const stacks = [network.boot(1), network.boot(2)];
  const [first, second] = stacks.map((stack) => open(stack, 80));
  const client = open(network.boot(3), 81);
  client.connect(loadBalancer);
  client.send('a');
  client.send('b');
  first!.send('reply', { address: addressOf(3), port: 81 });
  network.run();
  expect([first!.texts(), client.receive()]).toMatchObject([['a', 'b'], { from: loadBalancer }]);
  stacks[0]!.processEnded();
  client.send('c');
  network.run();
  expect(second!.texts()).toEqual(['c']);
});
