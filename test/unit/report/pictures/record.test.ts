import { describe, expect, it } from 'vitest';
import { prepareScenario } from '../../../../src/api/inputs.ts';
import { runOptionsOf } from '../../../../src/harness/prepare.ts';
import { withSenders } from '../../../../src/report/pictures/diagram.ts';
import { perfettoChunks } from '../../../../src/report/pictures/perfetto.ts';
import { recordDiagram } from '../../../../src/report/pictures/record.ts';
import { mainRows } from '../../../../src/report/pictures/svg.ts';
import { scheduleOfSeed } from '../../../../src/simulator/random/index.ts';
import { forgetfulServer, inlineScenario } from '../../../support/inline-scenario.ts';

const scenario = `
summary: One fault of each shape.
protocol: chat-server
topology: { clients: 3, rooms: 1 }
network: { duplicate: 10% }
workload: { broadcasts: 30, every: 20ms }
faults:
  - { at: 100ms, partition: { isolate: c2 }, for: 150ms }
  - { at: 300ms, pause: c1, for: 50ms }
  - { at: 400ms, power-loss: chat1, restart: 100ms }`;
const options = runOptionsOf(prepareScenario(scenario, {}), scheduleOfSeed('1'));
const { timeline, result } = recordDiagram(options, { entries: 10_000, nodes: 10 });
const { rows, nodes, spans } = timeline;

describe('a timeline', () => {
  it('has every event, and joins each packet with its sender', () => {
    expect(new Set(rows.map(({ event }) => event)).size).toBe(result.events);
    for (const { text, sentIn = -1 } of rows.filter(({ kind }) => ['packet', 'copy', 'lost'].includes(kind))) {
      expect(text).toContain(`from ${nodes[rows[sentIn]?.node ?? -1]}`);
    }
    expect(rows.filter(({ label }) => label.startsWith('lost to a partition'))).toHaveLength(
      result.faults.get('cut') ?? -1,
    );
    expect(rows.some(({ kind }) => kind === 'copy')).toBe(true);
  });

  it('finds every message in its packets: generated, scripted and probes', () => {
    const mixed = {
      protocol: 'chat-server',
      topology: { clients: 1, rooms: 1 },
      workload: { broadcasts: 1 },
      operations: [{ at: '50ms', client: 'c1', broadcast: 'general' }],
    };
    const mixedOptions = runOptionsOf(prepareScenario(mixed, {}), scheduleOfSeed('1'));
    const all = recordDiagram(mixedOptions, { entries: 10_000, nodes: 10 }).timeline.rows;
    const found = new Set(all.flatMap(({ kind, messageIds }) => (kind === 'packet' ? messageIds : [])));
    expect([...found]).toEqual(['c1-1', 'c1-s1', 'probe-general-c1']);
  });

  it('has each fault from its start to its end', () => {
    const msOf = (wanted?: number) => (rows.find(({ event }) => event === wanted)?.atUs ?? 0) / 1_000;
    const shown = spans.map(
      (span) => `${span.kind} ${span.nodes.map((node) => nodes[node])} ${msOf(span.fromEvent)} ${msOf(span.toEvent)}`,
    );
    expect([...new Set(shown)]).toEqual(['link c2 100 250', 'slow c1 300 350', 'down chat1 400 500']);
  });

  it('keeps the end of a long run and the involved nodes, and says what it leaves out', () => {
    const cut = recordDiagram(options, { entries: 50, nodes: 2 }, ['c3']).timeline;
    expect(cut.nodes).toEqual(['chat1', 'c3']);
    expect(cut.rows.length).toBeLessThanOrEqual(50);
    expect(cut.omitted.join(' ')).toMatch(/^The first \d+ of \d+ events are left out. 2 of 4 nodes are left out/);
    expect(timeline.omitted).toEqual([]);
  });
});

it('the main rows of a failure have each step of its story, and end at the violation', () => {
  const failing = runOptionsOf(inlineScenario(forgetfulServer), scheduleOfSeed('1'));
  const recorded = recordDiagram(failing, { entries: 10_000, nodes: 10 });
  const main = withSenders(recorded.timeline, mainRows(recorded.timeline)).map(
    (index) => recorded.timeline.rows[index]!.event,
  );
  expect(recorded.result.timeline).not.toEqual([]);
  expect(main).toEqual(expect.arrayContaining(recorded.result.timeline.map(({ event }) => event)));
  expect(Math.max(...recorded.timeline.rows.map(({ event }) => event))).toBe(recorded.result.violations[0]?.event);
});

it('the Perfetto file has complete slices, and each flow has one start before its one end', () => {
  const { traceEvents } = JSON.parse([...perfettoChunks(timeline)].join(''));
  const [processes, flows] = [new Set<number>(), new Map<string, string>()];
  let latestUs = 0;
  for (const { ph, pid, tid, ts, dur, name, bind_id, flow_in, flow_out } of traceEvents) {
    if (ph === 'M') processes.add(pid);
    else
      expect([ph, processes.has(pid), tid > 0, ts >= latestUs, dur, typeof name]).toEqual([
        'X',
        true,
        true,
        true,
        1,
        'string',
      ]);
    latestUs = ts ?? 0;
    if (flow_in || flow_out) flows.set(bind_id, `${flows.get(bind_id) ?? ''}${flow_out ? 'out ' : 'in'}`);
  }
  expect(new Set(flows.values())).toEqual(new Set(['out in']));
  expect([...flows.keys()].filter((id) => /^0x[\da-f]+$/.test(id))).toHaveLength(
    rows.filter(({ text }) => /^\S+ receives/.test(text)).length,
  );
});
