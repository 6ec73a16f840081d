import { describe, expect, it } from 'vitest';
import { prepareScenario } from '../../../src/api/inputs.ts';
import { defineProtocol, type Message } from '../../../src/contract/index.ts';
import { explainFinding, focusOn } from '../../../src/explain/index.ts';
import { recordDiagram } from '../../../src/report/pictures/record.ts';
import { findingToShow, runCase, traceOf, withDescribingTrace } from '../../../src/run/index.ts';
import { protocolSystem } from '../../../src/run/setup/protocol-system.ts';
import { statedOptions, withCode } from '../../support/run-options.ts';

type Packet = { kind: 'data'; message: Message };

/** c2 keeps the message with the number `lostNth`, and never delivers it. The checker sees that at the end. */
function failingRun(broadcasts: number, lostNth: number, stateItems = 0) {
  const calls = { state: 0, boot: 0 };
  const filler = Array(stateItems).fill(0);
  const protocol = defineProtocol<Packet>({
    name: 'keeps-one',
    model: { links: 'fifo', failures: 'none' },
    guarantees: { persisted: false, order: 'none' },
    peer(host) {
      calls.boot++;
      const kept: Message[] = [];
      return {
        broadcast(message) {
          for (const peer of host.peers) host.send(peer, { kind: 'data', message });
        },
        receive(_from, { message }) {
          if (host.id === 2 && message.id.endsWith(`-${lostNth}`)) kept.push(message);
          else host.deliver(message);
        },
        state() {
          calls.state++;
          return { kept, filler };
        },
      };
    },
  });
  const scenario = {
    protocol: 'best-effort',
    topology: { clients: 19, rooms: 1 },
    workload: { broadcasts, every: '1ms' },
  } as const;
  const options = withCode(statedOptions(prepareScenario(scenario, {})), protocolSystem(protocol));
  const { result, details } = runCase(options);
  const finding = findingToShow(result)!;
  const trace = traceOf(withDescribingTrace(options, details, focusOn(finding, result.events)));
  const { evidence } = explainFinding(trace, result, finding);
  return { options, result, finding, trace, evidence, calls };
}

describe('a long run whose message is sent long before the finding', () => {
  const { options, result, finding, trace, evidence, calls } = failingRun(4_000, 2_000);

  it('traces a small part of the packets, and reads a small part of the states', () => {
    expect(trace.entries.filter(({ what }) => what === 'receive').length).toBeLessThan(result.events / 5);
    expect(calls.state).toBeLessThan(result.events / 5);
  });

  it('has the path of the message beside that of an earlier one, and its stay in a state', () => {
    expect(evidence?.paths?.rows.length).toBeGreaterThan(1);
    expect(evidence?.custody).toContainEqual(
      expect.objectContaining({ node: 'c2', text: expect.stringMatching(/in `kept` from \S+$/) }),
    );
    expect(evidence?.missing).toMatch(/^many events before [\d.]+s/);
  });

  it('is drawn from the run that has described it, with the rows near the evidence', () => {
    const { boot } = calls;
    const { diagram } = recordDiagram(options, { rows: 1_000, nodes: 20, payloadLength: 1e6 }, finding);
    expect(calls.boot).toBe(boot);
    const arrows = diagram.rows.filter(({ to, messageIds }) => to && messageIds?.includes(finding.messageId!));
    expect(arrows.length).toBeGreaterThan(10);
  });
});

it('large states have a budget, and those of the message are still read', () => {
  const { result, evidence, calls } = failingRun(200, 190, 20_000);
  expect(calls.state).toBeLessThan(result.events / 10);
  expect(evidence?.custody).toContainEqual(expect.objectContaining({ node: 'c2' }));
  expect(evidence?.missing).toMatch(/^some values of state/);
});
