import { expect, it } from 'vitest';
import { prepareScenario } from '../../../src/api/inputs.ts';
import { lazySecrets } from '../../../src/base/secrets.ts';
import { defineProtocol, type Message } from '../../../src/contract/index.ts';
import { fieldsOf } from '../../../src/explain/conflict/excerpt.ts';
import { explainFinding } from '../../../src/explain/index.ts';
import { colorsAt } from '../../../src/report/format.ts';
import { columnsOf } from '../../../src/report/pictures/diagram-data.ts';
import { recordDiagram } from '../../../src/report/pictures/record.ts';
import { stateTableOf } from '../../../src/report/pictures/state-table.ts';
import { stateTableLines } from '../../../src/report/state-table.ts';
import { runCase, traceOf, withDescribingTrace } from '../../../src/run/index.ts';
import { stateTableSchema } from '../../../src/search/evidence-schema.ts';
import { explainableRun, withEvidence } from '../../../src/search/load/explainable-run.ts';
import { caseOfSeed } from '../../../src/search/load/generated.ts';
import { factsOf, printedBlockOf } from '../../support/block.ts';
import { statedOptions } from '../../support/run-options.ts';

const noColors = colorsAt(0);

function prepareViewstamped(name: string, mutant: string) {
  const file = new URL(`../../support/fixtures/scenarios/${name}.yaml`, import.meta.url);
  return prepareScenario(file, { mutant });
}

function runViewstamped(name: string, mutant: string) {
  const prepared = prepareViewstamped(name, mutant);
  // The seed decides whether the packets of a crashed sender arrive.
  for (let seed = 1; seed <= 100; seed++) {
    const result = withEvidence(explainableRun({ system: prepared, case: caseOfSeed(prepared, String(seed)) }));
    if (result.verdict === 'failed') return result;
  }
  return expect.fail('no seed fails');
}

/** Five peers deliver in the order of arrival, and report no leader. c5 misses the first message. */
function runPeers(state?: (log: Message[]) => unknown, order: 'total' | 'none' = 'total') {
  const protocol = defineProtocol<{ kind: 'data'; message: Message }>({
    name: 'arrival-order',
    guarantees: { order, persisted: false },
    peer(host) {
      const log: Message[] = [];
      return {
        broadcast(message) {
          for (const peer of host.peers) host.send(peer, { kind: 'data', message });
        },
        receive(_from, { message }) {
          log.push(message);
          host.deliver(message);
        },
        ...(state && { state: () => state(log) }),
      };
    },
  });
  const scenario = `topology: { clients: 5, rooms: [general, random] }
operations: [{ at: 10ms, client: c1, broadcast: general }, { at: 50ms, client: c2, broadcast: general }]
faults: [{ at: 0ms, partition: { from: c1, to: c5 }, for: 30ms }]`;
  const options = statedOptions(prepareScenario(scenario, { protocol }));
  const { result, details } = runCase({ ...options, keepsTrace: true });
  const secrets = lazySecrets(
    () => ['hunter2-hunter2'],
    () => [],
  );
  expect(result.verdict).toBe('failed');
  return explainFinding({ ...traceOf(withDescribingTrace(options, details)), secrets }, result, result.findings[0]!);
}

it('shows the packet after which a replica drops a committed message, the election, and both rivals', () => {
  const result = runViewstamped('vr-state-transfer', 'truncates-before-state-transfer');
  const text = printedBlockOf(result);
  expect(text).toMatch(/r2 receives Commit \(view 3.* state-transfer, log\s+loses \*c1-1/);
  expect(result.evidence?.stateTable?.rows.map((row) => row.text)).toContainEqual(
    expect.stringMatching(/DoViewChange .*leader/),
  );
  expect(text).toMatch(/✗ .*applies \+c2-2[\s\S]* log +\[\*c1-1\] +\[\+c2-2\] +\[\+c2-2\]/);
  expect(stateTableSchema.parse(result.evidence?.stateTable).nodes).toEqual(['r1', 'r2', 'r3']);
});

it('goes back to the send of a late packet, and shows what its sender forgot in a restart', () => {
  const text = printedBlockOf(runViewstamped('vr-recovery', 'diskless-recovery'));
  expect(text).toMatch(/r3 has restarted after its crash .*view 1 → 0[\s\S]*DoViewChange .*from r3, sent at/);
});

it('shows a lost message without a rival, but only if a replica has dropped it', () => {
  const prepared = prepareViewstamped('vr-state-transfer', 'truncates-before-state-transfer');
  const options = statedOptions(prepared);
  const { result, details } = runCase({ ...options, keepsTrace: true });
  const trace = traceOf(withDescribingTrace(options, details));
  const tableAt = (us: number) => {
    const { event, atUs } = trace.entries.find((entry) => entry.atUs > us)!;
    return explainFinding(trace, result, { ...result.findings[0]!, event, atUs }).evidence?.stateTable;
  };
  expect(tableAt(1_000_000)).toBeUndefined();
  const table = tableAt(1_900_000);
  expect(table?.messages).toEqual(['c1-1']);
  expect(table?.rows.map(({ text }) => text).join()).toMatch(/r2 receives Commit.*the states when the checker reports/);
});

it('finds the rival of a message that a peer misses', () => {
  const stateTable = runPeers((log) => ({ log })).evidence?.stateTable;
  expect(stateTable?.messages).toEqual(['c1-1', 'c2-2']);
  expect(stateTable?.fields).toEqual(['log']);
  expect(stateTable?.rows.at(-1)?.text).toMatch(/^c5 receives data .* from c2; delivers c2-2/);
});

it('follows both rivals without a state()', () => {
  const result = runPeers();
  expect(result.evidence?.stateTable).toBeUndefined();
  expect(result.evidence?.paths?.columns).toEqual(['c1-1', 'c2-2']);
  expect(factsOf(result.evidence)).toMatch(/^c2 → c5 .*c2-2/m);
});

/** A sequencer numbers the messages of three peers, and begins at 0 again after its restart. */
function prepareSequencer() {
  const protocol = defineProtocol<{ kind: 'numbered'; number: number; message: Message }>({
    name: 'numbered',
    guarantees: { order: 'total' },
    tiers: {
      sequencer: {
        count: 1,
        boot(host) {
          let next = 0;
          return {
            receive(_from, packet) {
              for (const peer of host.peers) host.send(peer, { ...packet, number: next });
              next++;
            },
            state: () => ({ next }),
          };
        },
      },
    },
    peer(host) {
      const log: Message[] = [];
      return {
        broadcast: (message) => host.send(host.tiers.sequencer![0]!, { kind: 'numbered', number: 0, message }),
        receive(_from, { number, message }) {
          if (number !== log.length) return;
          log.push(message);
          host.deliver(message);
        },
        state: () => ({ log }),
      };
    },
  });
  const scenario = `topology: { clients: 3, rooms: 1 }
operations: [{ at: 100ms, client: c1, broadcast: general }, { at: 500ms, client: c2, broadcast: general }]
faults: [{ at: 50ms, partition: { isolate: c2 }, for: 100ms }, { at: 200ms, crash: sequencer, restart: 100ms }]`;
  return prepareScenario(scenario, { protocol });
}

const runSequencer = (system = prepareSequencer()) =>
  withEvidence(explainableRun({ system, case: caseOfSeed(system, '1') }));

it('names both peers and both messages of a fork', () => {
  expect(factsOf(runSequencer().evidence)).toMatch(
    /^c1 delivered c1-1 at position 1, and later c2 delivered c2-2 there/m,
  );
});

it('has a column for a server beside the peers, and a row for its restart', () => {
  const { nodes, fields, rows } = runSequencer().evidence!.stateTable!;
  expect(nodes).toEqual(['c1', 'c2', 'c3', 'sequencer-1']);
  const restart = rows.find(({ atUs }) => atUs === 300_000);
  expect(restart?.cells[3]?.values[fields.indexOf('next')]).toBe('0');
});

it('the diagram has a lane for each column of the table', () => {
  const limits = { rows: 1_000, nodes: 10, payloadLength: 1e6 };
  const { diagram } = recordDiagram(statedOptions(prepareSequencer()), limits);
  expect(columnsOf(diagram, []).map((node) => diagram.nodes[node])).toEqual(['c1', 'c2', 'c3', 'sequencer-1']);
});

it('sees no conflict between peers that claim no total order', () => {
  expect(runPeers((log) => ({ log }), 'none').evidence?.stateTable).toBeUndefined();
});

it('masks, escapes and wraps a hostile state', () => {
  const table = runPeers((log) => ({ log, '<b>\n': `hunter2-hunter2 <img>\x1b[2J${'x'.repeat(300)}` })).evidence!
    .stateTable!;
  expect(JSON.stringify(table)).not.toContain('hunter2');
  expect(stateTableOf(table).text).toContain('&#60;img');
  expect(stateTableOf(table).text).not.toMatch(/<img|<b>/);
  const forged = { ...table, nodes: table.nodes.map((name) => `${name}\n\x1b`) };
  for (const line of stateTableLines(forged, noColors)) expect(line).toMatch(/^\P{Cc}{1,120}$/u);
});

it.each([
  [{ log: ['‹40 more›', 'a', 'rival', 'b', 'c'] }, 'log', '[‹41› rival ‹2›]'],
  [{ disk: { log: ['first', 'second', 'third'] } }, 'disk.log', '[‹2› third]'],
  [{ slots: { ...['a', 'b', 'c', 'rival', 'd', 'e', 'f'] } }, 'slots', '{‹3›, 3 rival, ‹3›}'],
])('shortens %j', (state, path, text) => {
  expect(fieldsOf(state, (value) => String(value).includes('rival'))).toEqual([[path, text]]);
});
