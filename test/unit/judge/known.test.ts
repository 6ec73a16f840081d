import { expect, it } from 'vitest';
import { type Classes, type Control, type ControlResult, ControlRuns } from '../../../src/judge/control-runs.ts';
import type { Finding } from '../../../src/judge/index.ts';
import { knownWaiver, neededFaults } from '../../../src/judge/known.ts';
import type { AcceptedFaults } from '../../../src/scenario/index.ts';

const key = { check: 'lost' };
const both: Classes = ['deploys', 'power-loss'];

function runWith(lost: readonly string[], faults: Classes): ControlResult {
  const violation = { key, property: 'persisted', check: 'lost', description: '', nodes: [], event: 1, atUs: 1 };
  const finding: Finding = { ...violation, affectedMessageIds: lost, test: null, faults, waiver: null };
  const sentUs = new Map(['m1', 'm2'].map((id) => [id, 0]));
  return { findings: lost.length === 0 ? [] : [finding], sentUs, isCutOff: false };
}

/** A run with a deploy and a power loss. `lostIn` stands for the system. */
function judge(lostIn: (control: Control) => readonly string[], isCutOff = (_: Control) => false) {
  const original = runWith(lostIn({ classes: both, skippedTests: [], variation: 0 }), both);
  const finding = original.findings[0]!;
  const made: Control[] = [];
  const controls = new ControlRuns({ ...original, classes: both, tests: [] }, (control) => {
    made.push(control);
    return { ...runWith(lostIn(control), control.classes), isCutOff: isCutOff(control) };
  });
  const waiverBy = (...entries: readonly AcceptedFaults[]) =>
    knownWaiver(
      entries.map((faults) => ({ finding: key, faults, reason: 'x' })),
      finding,
      controls,
    );
  return { made, waiverBy, needs: () => neededFaults(finding, controls) };
}

const waived = { by: 'known', entry: 0 };
const atDeploy = ({ classes }: Control) => (classes.includes('deploys') ? ['m1'] : []);

it('only the class that causes a finding waives it', () => {
  const { waiverBy, needs } = judge(atDeploy);
  expect(needs()).toEqual(['deploys']);
  expect(waiverBy(['deploys'])).toEqual(waived);
  expect(waiverBy(['power-loss'])).toBeNull();
  expect(waiverBy(['power-loss'], ['deploys'])).toEqual({ by: 'known', entry: 1 });
});

it('makes no run for `any`, or for a class that was not injected, and no run twice', () => {
  const { waiverBy, made } = judge(atDeploy);
  expect([waiverBy('any'), waiverBy(['clocks']), made.length]).toEqual([waived, null, 0]);
  waiverBy(['deploys']);
  waiverBy(['deploys', 'clocks']);
  expect(made.map(({ classes }) => classes)).toEqual([[], ['deploys']]);
});

it('no class waives a bug that needs no fault', () => {
  const { waiverBy, needs } = judge(() => ['m1']);
  expect([needs(), waiverBy(['deploys']), waiverBy(both)]).toEqual(['any', null, null]);
});

it('an accepted loss hides no loss of another message under another class', () => {
  const { waiverBy, needs } = judge(({ classes }) => classes.map((each) => (each === 'deploys' ? 'm1' : 'm2')));
  expect([needs(), waiverBy(['deploys']), waiverBy(both)]).toEqual([both, null, waived]);
});

it.each([
  [4, 4, waived],
  [5, 8, waived],
  [4, 8, null],
  [0, 0, null],
])('a race in %d variations with deploys alone, and in %d with all faults, has the waiver %j', (alone, all, waiver) => {
  const { waiverBy } = judge((control) => {
    const { classes, variation } = control;
    const hits = classes.length === 2 ? variation <= all : variation > 0 && variation <= alone;
    return hits ? atDeploy(control) : [];
  });
  expect(waiverBy(['deploys'])).toEqual(waiver);
});

it.each([0, 1])('a control run with %d classes that is cut off never waives', (count) => {
  expect(judge(atDeploy, ({ classes }) => classes.length === count).waiverBy(['deploys'])).toBeNull();
});
