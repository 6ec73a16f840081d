import { describe, expect, it } from 'vitest';
import { isFailure } from '../../../../src/programs/machine/failure.ts';
import type { SocketOptions } from '../../../../src/programs/machine/network/calls.ts';
import type { NetworkStack } from '../../../../src/programs/machine/network/index.ts';
import { ephemeralPorts } from '../../../../src/programs/machine/network/tcp-defaults.ts';
import { connect, listen, succeeded, TestNetwork } from '../../../support/test-network.ts';

const secondUs = 1_000_000;
const keepAlive = { idleUs: 5 * secondUs, intervalUs: secondUs, probes: 10 };

function endOf(stack: NetworkStack, socket: number) {
  const { calls } = stack;
  return {
    stack,
    write: (text: string) => calls.write(socket, Buffer.from(text)),
    set: (options: SocketOptions) => calls.setOptions(socket, options),
    shutdown: () => calls.shutdown(socket),
    close: () => calls.close(socket),
    /** The text of each read, up to `EOF` or an error. */
    drain(): string[] {
      const result = calls.read(socket, 1 << 24);
      if (isFailure(result)) return [result.errno];
      return result.length === 0 ? ['EOF'] : [Buffer.from(result).toString(), ...this.drain()];
    },
  };
}

function connected(network = new TestNetwork()) {
  const [web, c1] = [network.boot(1), network.boot(3)];
  const listener = listen(web);
  const client = endOf(c1, connect(c1));
  network.run(secondUs);
  const server = endOf(web, succeeded(web.calls.accept(listener)));
  return { network, client, server, listener, handshake: network.sent.splice(0) };
}

/** Loses every packet for this long, and then runs until the network is idle. */
function outage(network: TestNetwork, durationUs: number, during: () => void): void {
  const endUs = network.nowUs + durationUs;
  network.fate = () => (network.nowUs < endUs ? [] : [1_000]);
  during();
  network.run();
}

describe('connecting', () => {
  it.each<[string, (web: NetworkStack) => unknown]>([
    ['nobody listens', () => undefined],
    ['the listener is on loopback', (web) => listen(web, '127.0.0.1')],
    ['the process has ended', (web) => [listen(web), web.processEnded()]],
  ])('is refused if %s', (_, prepare) => {
    const network = new TestNetwork();
    prepare(network.boot(1));
    const c1 = network.boot(3);
    const socket = connect(c1);
    network.run();
    expect(c1.calls.takeError(socket)).toEqual({ errno: 'ECONNREFUSED' });
  });

  it('times out after 127 s if the machine has no power', () => {
    const network = new TestNetwork();
    const c1 = network.boot(3);
    const socket = connect(c1);
    network.run();
    expect([c1.calls.takeError(socket), network.nowUs]).toEqual([{ errno: 'ETIMEDOUT' }, 127 * secondUs]);
  });

  it('takes a port that no open connection to the destination has, and names the remedy if none is left', () => {
    const network = new TestNetwork();
    network.fate = () => [];
    const c1 = network.boot(3);
    const sockets = Array.from({ length: ephemeralPorts.count }, () => connect(c1));
    expect(() => connect(c1)).toThrow('EADDRNOTAVAIL');
    expect([...network.warnings]).toEqual([expect.stringMatching(/all 28232 ports .* to web1:80; raise `count`/)]);
    connect(c1, 'web2');
    const released = c1.calls.localAddress(sockets[100]!);
    c1.calls.close(sockets[100]!);
    expect(c1.calls.localAddress(connect(c1))).toEqual(released);
  });

  it('ends with a reset if the listener closes before it accepts', () => {
    const { network, client, server, listener } = connected();
    const waiting = endOf(client.stack, connect(client.stack));
    network.run();
    server.stack.calls.close(listener);
    network.run();
    expect([waiting.drain(), client.drain()]).toEqual([['ECONNRESET'], ['EAGAIN']]);
  });

  it.each(['localhost', 'web1'])('to %s sends no packet from web1', (name) => {
    const network = new TestNetwork();
    const web = network.boot(1);
    const listener = listen(web);
    endOf(web, connect(web, name)).write('hello');
    expect(endOf(web, succeeded(web.calls.accept(listener))).drain()).toEqual(['hello', 'EAGAIN']);
    expect(network.sent).toEqual([]);
  });
});

describe('a stream', () => {
  it('costs two packets for a message, and nothing while it is idle', () => {
    const { network, client, handshake } = connected();
    client.write('hello');
    network.run();
    expect([...handshake, ...network.sent].map(({ kind }) => kind)).toEqual(['syn', 'syn-ack', 'ack', 'data', 'ack']);
    expect(network.nowUs).toBe(5_000);
  });

  it.each([
    { noDelay: false, word: 0, segments: ['a', 'bc'] },
    { noDelay: true, word: 0, segments: ['a', 'b', 'c'] },
    { noDelay: true, word: 1, segments: ['abc'] },
  ])('joins small writes: %o', ({ noDelay, word, segments }) => {
    const { network, client } = connected();
    network.nextWord = () => word;
    client.set({ noDelay });
    for (const text of 'abc') client.write(text);
    network.run();
    expect(
      network.sent.flatMap((packet) => (packet.kind === 'data' ? Buffer.from(packet.bytes).toString() : [])),
    ).toEqual(segments);
  });

  it.each([
    { size: 1_448, word: 1, reads: [1_448] },
    { size: 3_000, word: 0, reads: [3_000] },
    { size: 3_000, word: 1, reads: [1_448, 1_448, 104] },
    { size: 3_000, word: 5, reads: [2_896, 104] },
  ])('splits reads only between segments: %o', ({ size, word, reads }) => {
    const { network, client, server } = connected();
    network.nextWord = () => word;
    client.write('x'.repeat(size));
    network.run();
    expect(server.drain()).toEqual([...reads.map((length) => 'x'.repeat(length)), 'EAGAIN']);
  });

  it('blocks the writer while the peer does not read, and survives a lost window update', () => {
    const { network, client, server } = connected();
    let written = 0;
    for (let result = client.write(''); !isFailure(result); result = client.write('x'.repeat(50_000))) {
      written += result;
      network.run(secondUs);
    }
    expect(written).toBe(131_072 + 87_040);
    network.run(3_600 * secondUs);
    outage(network, secondUs, () => expect(server.drain()[0]).toHaveLength(131_072));
    expect(server.drain()[0]).toHaveLength(87_040);
  });

  it('stays open in the other direction after a shutdown', () => {
    const { network, client, server } = connected();
    client.shutdown();
    network.run();
    server.write('answer');
    network.run();
    expect([server.drain(), client.drain(), client.write('x')]).toEqual([
      ['EOF'],
      ['answer', 'EAGAIN'],
      { errno: 'EPIPE' },
    ]);
  });
});

describe('closing', () => {
  it('retransmits the data and the FIN of a dead process', () => {
    const { network, client, server } = connected();
    outage(network, 10 * secondUs, () => {
      server.write('bye');
      server.stack.processEnded();
    });
    expect(client.drain()).toEqual(['bye', 'EOF']);
  });

  it('resets if bytes are unread, and the reset does not overtake data', () => {
    const { network, client, server } = connected();
    client.write('unread');
    network.run();
    network.fate = ({ kind }) => [kind === 'data' ? 1_500 : 1_000];
    server.write('bye');
    server.close();
    network.run();
    expect(client.drain()).toEqual(['bye', 'ECONNRESET']);
  });

  it('fails the second write to a closed peer', () => {
    const { network, client, server } = connected();
    server.close();
    network.run(secondUs);
    expect(client.write('a')).toBe(1);
    network.run();
    expect(client.write('b')).toEqual({ errno: 'EPIPE' });
  });
});

describe('old segments', () => {
  it.each([false, true])('do not replay a connection; after a reboot: %s', (reboots) => {
    const network = new TestNetwork();
    network.fate = () => [1_000, 100 * secondUs];
    const { client, server, listener } = connected(network);
    client.write('POST');
    client.close();
    network.run(secondUs);
    expect(server.drain()).toEqual(['POST', 'EOF']);
    server.close();
    network.run(secondUs);
    const web = reboots ? network.boot(1) : server.stack;
    const current = reboots ? listen(web) : listener;
    network.fate = () => [];
    network.run();
    expect(web.calls.accept(current)).toEqual({ errno: 'EAGAIN' });
  });

  it('do not reset a closed socket whose answer is on its way', () => {
    const { network, client, server } = connected();
    network.fate = () => [1_000, 50_000];
    client.write('request');
    network.run(10_000);
    outage(network, 1_000, () => [server.drain(), server.write('answer'), server.close()]);
    expect(client.drain()).toEqual(['answer', 'EOF']);
  });

  it('do not refuse a connection that a later SYN has opened', () => {
    const network = new TestNetwork();
    const [web, c1] = [network.boot(1), network.boot(3)];
    network.fate = ({ kind }) => [kind === 'rst' ? 5 * secondUs : 1_000];
    const client = endOf(c1, connect(c1));
    network.after(10_000, () => listen(web));
    network.run();
    expect(client.write('x')).toBe(1);
  });
});

describe('a peer that is gone', () => {
  it.each([
    { how: 'write', seconds: 927 },
    { how: 'keep-alive', seconds: 15 },
  ])('times out a $how after $seconds s', ({ how, seconds }) => {
    const { network, client } = connected();
    outage(network, Infinity, () => (how === 'write' ? client.write('x') : client.set({ keepAlive })));
    expect([client.drain(), Math.round(network.nowUs / secondUs)]).toEqual([['ETIMEDOUT'], seconds]);
  });

  it.each(['write', 'keep-alive'])('times out a %s at TCP_USER_TIMEOUT', (how) => {
    const { network, client } = connected();
    outage(network, Infinity, () => {
      client.set({ keepAlive, userTimeoutUs: 8 * secondUs });
      if (how === 'write') client.write('x');
    });
    expect([client.drain(), Math.round(network.nowUs / secondUs)]).toEqual([['ETIMEDOUT'], 8]);
  });

  it('answers keep-alive with a reset once it has rebooted', () => {
    const { network, client } = connected();
    client.set({ keepAlive });
    network.run(100 * secondUs);
    expect(client.drain()).toEqual(['EAGAIN']);
    network.boot(1);
    network.run();
    expect(client.drain()).toEqual(['ECONNRESET']);
  });

  it('resets both ends if its link goes down', () => {
    const { network, client, server } = connected();
    client.stack.setLink('down');
    network.run();
    expect([client.drain(), server.drain()]).toEqual([['ECONNRESET'], ['ECONNRESET']]);
    expect(() => connect(client.stack)).toThrow('ENETUNREACH');
  });

  it('shows nothing while its link is silent, and catches up afterwards', () => {
    const { network, client, server } = connected();
    client.stack.setLink('silent');
    client.write('up');
    server.write('down');
    network.run(30 * secondUs);
    expect([...client.drain(), ...server.drain()]).toEqual(['EAGAIN', 'EAGAIN']);
    client.stack.setLink('up');
    network.run();
    expect([...client.drain(), ...server.drain()]).toEqual(['down', 'EAGAIN', 'up', 'EAGAIN']);
  });
});

it.each([
  { balance: 'sticky', healthy: [1, 1, 2, 2], restarted: [2, 2] },
  { balance: 'round-robin', healthy: [1, 2, 2, 1], restarted: [1, 2] },
] as const)('a name with instances is balanced: $balance', ({ balance, healthy, restarted }) => {
  const network = new TestNetwork(balance);
  const [c1, c2] = [network.boot(3), network.boot(4)];
  const instanceFor = (client: NetworkStack) => {
    connect(client, 'web');
    network.run();
    return client.connections().at(-1)?.peer;
  };
  for (const id of [1, 2]) listen(network.boot(id));
  expect([c1, c1, c2, c2].map(instanceFor)).toEqual(healthy);
  const rebooted = network.boot(1);
  expect([c1, c1].map(instanceFor)).toEqual([2, 2]);
  listen(rebooted);
  expect([c1, c1].map(instanceFor)).toEqual(restarted);
});
