/** `tutti list tests`: summarizes the test plan of `tutti explore`, or lists its tests. */

import { InputError } from '../api/inputs.ts';
import { itemAt } from '../base/lists.ts';
import { pluralize, roughTime } from '../report/format.ts';
import { generatedLines } from '../report/generated-text.ts';
import { fact } from '../report/summary.ts';
import { factLines } from '../report/text.ts';
import { firstRunReporter } from '../run/milestones.ts';
import { testsMeant } from '../search/load/generated.ts';
import type { Plan } from '../search/plan/index.ts';
import { stages } from '../search/report.ts';
import { orOwnScenarios, planScenarios } from './inputs.ts';
import { measurePlan } from './run-plan.ts';
import { type Terminal, toolVersion } from './terminal.ts';

interface TestsRequest {
  readonly test?: readonly string[];
  readonly set?: readonly string[];
  readonly verbose?: boolean;
  readonly json?: boolean;
}

/** @throws InputError unless `files` name one scenario that has a test plan. */
export function listTests(files: readonly string[], request: TestsRequest, terminal: Terminal): void {
  const given = orOwnScenarios(files);
  const { scenarios } = planScenarios(given, request);
  if (scenarios.length !== 1)
    throw InputError.of(given.join(' '), `has ${pluralize(scenarios.length, 'scenario')}`, 'give one file');
  const { prepared } = itemAt(scenarios, 0);
  const { name, seed } = prepared.scenario;
  const onMilestone = firstRunReporter((text) => terminal.log(`${name}: ${text}`));
  const plan = measurePlan(prepared, 'tutti list tests', { onMilestone });
  const selected = request.test && testsMeant(request.test, plan);
  if (request.json) terminal.print(jsonText(plan, selected));
  else if (selected === undefined) terminal.print(overviewText(plan, terminal));
  else if (request.verbose) terminal.print(selected.map((test) => testText(plan, test, seed)).join('\n\n'));
  else terminal.print(selected.join('\n'));
}

function testText(plan: Plan, name: string, seed: string): string {
  return [`# ${name}`, ...generatedLines(plan.caseOf([name], seed))].join('\n');
}

function jsonText({ entries, omissions }: Plan, selected: readonly string[] | undefined): string {
  const tests = entries.filter(({ name }) => selected?.includes(name) ?? true);
  return JSON.stringify({ toolVersion, smokeCostUs: smokeCostUsOf(entries), omissions, tests }, undefined, 2);
}

/**
 * Estimates the CPU time of the smoke tests. The estimate is based on counts from the profiling run, not on measured
 * time, so it is the same on every machine.
 */
function smokeCostUsOf(entries: Plan['entries']): number {
  return entries.filter(({ stage }) => stage === 'smoke').reduce((sum, { costUs }) => sum + costUs, 0);
}

/** Lists each test generator that applies, with its number of tests and an example of a bug that it finds. */
function overviewText({ entries, parts, omissions }: Plan, { colors }: Terminal): string {
  const width = Math.max(...parts.flatMap(({ generators }) => generators.map(({ name }) => name.length)));
  const sections = parts.map(({ title, generators }) => [
    colors.strong(`${title.padEnd(width + 2)}  count  finds`),
    ...generators.map(
      ({ name, count, seededBug }) => `  ${name.padEnd(width)}  ${`${count}`.padStart(5)}  ${seededBug}`,
    ),
    '',
  ]);
  const counts = stages.map((stage) => `${stage} ${entries.filter((entry) => entry.stage === stage).length}`);
  const smokeTime = roughTime(Math.ceil(smokeCostUsOf(entries) / 1_000_000));
  return [
    ...sections.flat(),
    ...(omissions.length === 0 ? [] : [...factLines(fact('Reduced', omissions), colors), '']),
    `${pluralize(entries.length, 'test')}: ${counts.join(', ')}. To see their names: --test smoke`,
    `The smoke tests take roughly ${smokeTime} of CPU time, which the workers share. A rate limit adds to that.`,
  ].join('\n');
}
