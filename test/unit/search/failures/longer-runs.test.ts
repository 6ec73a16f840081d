import { describe, expect, it } from 'vitest';
import { defined } from '../../../../src/base/assert.ts';
import { runCase } from '../../../../src/run/index.ts';
import { assertValidCase } from '../../../../src/scenario/case.ts';
import { caseOf } from '../../../../src/scenario/index.ts';
import { measureDamage } from '../../../../src/search/failures/longer-runs.ts';
import { type ExplainableRun, explainableRun } from '../../../../src/search/load/explainable-run.ts';
import { withTests } from '../../../support/cases.ts';
import { ackBeforeSync, failing, powerLoss, prepareText } from '../../../support/failures.ts';

const { failure } = failing(powerLoss, '1', ackBeforeSync);

const text = 'protocol: chat-server\ntopology: { clients: 2, rooms: [general] }\nworkload: { broadcasts: 4 }';
const systemWith = (keys: string) => prepareText({ file: 'a.yaml', text: `${text}\n${keys}` }).prepared;
const system = systemWith('');
const caseWith = (timing: string) =>
  caseOf(systemWith(`faults: [{ ${timing}, disconnect: c2, for: 1s }]`).scenario, '1');

const written = caseWith('at: 20ms');
const { decisions } = runCase({ system, case: written, recordDecisions: true }).details;
const scripted = withTests(caseOf(system.scenario, '1'), {
  away: [
    { faults: [{ at: '0s', disconnect: 'c2', for: '1s', through: 2 }] },
    { until: 'acknowledged', operations: [{ at: '0s', client: 'c1', broadcast: 'general' }] },
  ],
});

describe.each([
  ['written', written],
  ['triggered', caseWith('after: { received: ack, to: c1 }')],
  ['recorded', defined(decisions?.case, 'the recorded case')],
  ['scripted', scripted],
])('the longer runs of a %s fault', (_, given) => {
  const runs: ExplainableRun[] = [];
  const finding = { ...failure.finding, messageId: 'c1-1', room: 'general', test: null };
  const damage = measureDamage(
    { ...failure, case: given, finding },
    { run: (longer) => runs[runs.push(explainableRun({ system, case: longer })) - 1]!, whyCutOff: () => undefined },
    0,
  );
  const faultUsOf = ({ details }: ExplainableRun) =>
    details.injectedFaults[0]!.atUs - (details.times.workloadStartUs ?? 0);

  it('are valid, and pass with a correct system', () => {
    for (const ran of runs) assertValidCase(ran.case);
    expect(runs.map(({ result }) => result.verdict)).toEqual(['passed', 'passed', 'passed']);
    expect(damage).toMatchObject({ runs: Array(3).fill({ messages: 0, isCutShort: false }) });
  });

  it('send 200 messages as a load before the fault, and more during it', () => {
    for (const ran of runs) {
      const load = ran.details.operations.filter(({ operation }) => 'isUnderLoad' in operation);
      const before = load.filter(({ atUs }) => atUs < faultUsOf(ran)).length;
      expect(before).toBeGreaterThanOrEqual(200);
      expect(load.length - before).toBeGreaterThan(50);
    }
  });

  it('inject the fault at another part of a second each time', () => {
    expect(new Set(runs.map((ran) => Math.floor(faultUsOf(ran) / 50_000) % 20)).size).toBe(3);
  });
});
