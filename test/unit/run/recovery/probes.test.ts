import { describe, expect, it } from 'vitest';
import { simulate } from '../../../../src/api/index.ts';
import { defineProtocol, type Message } from '../../../../src/contract/index.ts';
import { execute } from '../../../../src/run/execution.ts';
import { firstReadNumber } from '../../../../src/run/recovery/history-reader.ts';
import { inlineScenario } from '../../../support/inline-scenario.ts';
import { run } from '../../../support/run.ts';
import { statedOptions } from '../../../support/run-options.ts';

/** The ids of the probes of a run, and the pages of its final read. */
function requestsOf(scenario: string) {
  const options = statedOptions(inlineScenario(`protocol: chat-server, ${scenario}`));
  const operations = execute(options).phases.performedOperations.map(({ operation }) => operation);
  return {
    probes: operations.flatMap((each) => (each.kind === 'broadcast' && each.isProbe ? [each.message.id] : [])),
    pages: operations.flatMap((each) =>
      each.kind === 'read' && each.read >= firstReadNumber ? [`${each.room} from ${each.from}`] : [],
    ),
  };
}

const sending = (clients: number, senders: string) =>
  `topology: { clients: ${clients}, rooms: [general] }, workload: { broadcasts: 20, senders: [${senders}] }`;

describe('probes', () => {
  it('come from each member that has sent a message', () => {
    expect(requestsOf(sending(50, 'c1, c3')).probes).toEqual(['c1-21', 'c3-23']);
  });

  it('come from fewer senders in a larger room', () => {
    expect(requestsOf(sending(51, 'c2, c3')).probes).toEqual(['c2-22', 'c3-23']);
    expect(requestsOf(sending(1_251, 'c2, c3')).probes).toEqual(['c2-22']);
  });

  it('come from one member if nobody has sent a message', () => {
    const { probes } = requestsOf('topology: { clients: 3, rooms: [general] }, workload: { broadcasts: 0 }');
    expect(probes).toEqual(['c1-1']);
  });

  it('do not come from a sender that has left', () => {
    const { probes } = requestsOf(`${sending(3, 'c1, c2')}, operations: [{ at: 5s, client: c1, leave: general }]`);
    expect(probes).toEqual(['c2-22']);
  });
});

describe('the probes of many rooms', () => {
  const workspace = (database: number) =>
    statedOptions(
      inlineScenario(`protocol: channel-servers, deadlines: { delivery: 500ms }, workload: { broadcasts: 4, every: 500ms },
        topology: { clients: 120, rooms: 120, members: skewed, capacity: { database: ${database} } }`),
    );

  it('are paced', () => {
    const probes = execute(workspace(400)).phases.performedOperations.filter(({ operation }) => 'isProbe' in operation);
    const gapsUs = probes.slice(1).map(({ atUs }, nth) => atUs - probes[nth]!.atUs);
    expect(probes.length).toBeGreaterThanOrEqual(120);
    expect(Math.min(...gapsUs)).toBe(20_000);
  });

  it('miss no deadline and are no load, even if they exceed a capacity', () => {
    const idle =
      inlineScenario(`protocol: uniform-reliable, deadlines: { delivery: 500ms }, workload: { broadcasts: 1 },
      topology: { clients: 2, rooms: 30, capacity: { client: 40 } }`);
    const { verdict, busiestNode } = run(statedOptions(idle));
    expect(verdict).toBe('passed');
    expect(busiestNode?.busyPpm).toBeLessThan(500_000);
  });
});

describe('repeated probes', () => {
  type Packet = { kind: 'request' | 'ordered'; message: Message };

  /** A sequencer that publishes one message in each `paceUs`, and drops the `nth` request if `isDropped`. */
  function runPaced(paceUs: number, isDropped: (nth: number) => boolean = () => false) {
    const protocol = defineProtocol<Packet>({
      name: 'paced',
      model: { links: 'fifo', failures: 'none' },
      guarantees: { persisted: false },
      peer(host) {
        const queue: Message[] = [];
        let requestCount = 0;
        const publish = () => {
          const message = queue.shift();
          if (message === undefined) return;
          for (const peer of host.peers) host.send(peer, { kind: 'ordered', message });
          if (queue.length > 0) host.setTimer('publish', paceUs, publish);
        };
        return {
          broadcast: (message) => host.send(host.peers[0]!, { kind: 'request', message }),
          receive(_from, { kind, message }) {
            if (kind === 'ordered') host.deliver(message);
            else if (!isDropped(++requestCount) && queue.push(message) === 1) host.setTimer('publish', paceUs, publish);
          },
        };
      },
    });
    const workload = { broadcasts: 6, senders: ['c1', 'c2', 'c3'] };
    return simulate({ protocol, topology: { clients: 3, rooms: 1 }, workload });
  }

  it.each([1, 3, 9])('are awaited while a sequencer publishes a message every %i s', (seconds) => {
    expect(runPaced(seconds * 1_000_000)).toMatchObject({ verdict: 'passed', questions: [] });
  });

  it('are sent again if they are lost, before `heal.within` has passed', () => {
    // Six messages and the first round of three probes arrive. That takes so long that more are sent.
    const { verdict, virtualUs } = runPaced(1_000_000, (nth) => nth > 9 && nth <= 13);
    expect(verdict).toBe('passed');
    expect(virtualUs).toBeLessThan(18_000_000);
  });
});

describe('the final read', () => {
  it('reads each room from its first message, page by page', () => {
    const { pages } = requestsOf('topology: { clients: 2, rooms: [general] }, workload: { broadcasts: 150 }');
    expect(pages).toEqual(['general from 1', 'general from 101']);
  });
});
