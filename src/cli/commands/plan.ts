/** `tutti plan` says what `tutti explore` would try and why, lists tests, or prints one as an ordinary scenario. */

import { InputError } from '../../api/inputs.ts';
import { itemAt } from '../../base/lists.ts';
import { type TestPlan, testsMeant } from '../../harness/generated.ts';
import { ExitCode } from '../../judge/exit-codes.ts';
import { pluralize, roughTime } from '../../report/format.ts';
import { section } from '../../report/sections.ts';
import { firstRunReporter } from '../../run/milestones.ts';
import { formatScenario } from '../../scenario/format.ts';
import { stages } from '../../search/plan-table.ts';
import { planScenarios } from '../inputs.ts';
import { defineCommand, jsonOption, scenarioOptions } from '../options.ts';
import { measurePlan } from '../run-plan.ts';
import { type Terminal, toolVersion } from '../terminal.ts';

export const planCommand = defineCommand({
  arguments: [{ syntax: '[file]', help: 'a scenario with the key chaos', default: 'tutti.yaml' }],
  options: {
    list: { value: 'name', help: 'list the tests that --test NAME means, such as smoke or crashes' },
    print: { value: 'name', help: 'print this test as a scenario; save it beside the file' },
    json: jsonOption,
    ...scenarioOptions,
  },
  example: 'tutti plan --print crashes/server > crash.yaml',
  details: 'The plan depends on its first run. This command makes that run, but does not judge it.',
  action(file, options, terminal) {
    const { scenarios } = planScenarios([file], options);
    if (scenarios.length !== 1)
      throw InputError.of(file, `has ${pluralize(scenarios.length, 'scenario')}`, 'give one file');
    const { prepared } = itemAt(scenarios, 0);
    const onNotice = (text: string) => terminal.log(`${prepared.scenario.name}: ${text}`);
    const plan = measurePlan(prepared, 'tutti plan', { onNotice, onMilestone: firstRunReporter(onNotice) });
    if (options.print !== undefined) terminal.print(scenarioText(plan, options.print));
    else if (options.json) terminal.print(jsonText(plan));
    else if (options.list !== undefined) terminal.print(testsMeant([options.list], plan).join('\n'));
    else terminal.print(overviewText(plan, terminal));
    return ExitCode.ok;
  },
});

function jsonText({ entries, omissions }: TestPlan): string {
  return JSON.stringify({ toolVersion, smokeCostUs: smokeCostUsOf(entries), omissions, tests: entries }, undefined, 2);
}

/** The estimate follows from counts of the first run, so it is the same on each machine. */
function smokeCostUsOf(entries: TestPlan['entries']): number {
  return entries.filter(({ stage }) => stage === 'smoke').reduce((sum, { costUs }) => sum + costUs, 0);
}

/** Each generator that applies, with the number of its tests and the mistake that it finds. */
function overviewText({ entries, parts, omissions }: TestPlan, { colors }: Terminal): string {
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
    ...(omissions.length === 0 ? [] : [...section('reduced', omissions, colors.strong), '']),
    `${pluralize(entries.length, 'test')}: ${counts.join(', ')}. To see their names: --list smoke`,
    `The smoke tests take roughly ${smokeTime} of CPU time, which the workers share. A rate limit adds to that.`,
  ].join('\n');
}

function scenarioText(plan: TestPlan, given: string): string {
  const names = testsMeant([given], plan);
  if (names.length > 1)
    throw InputError.of('--print', `"${given}" means ${names.length} tests`, `choose one, such as ${names[0]}`);
  return formatScenario(plan.scenarioOf(names).data);
}
