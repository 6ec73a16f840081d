/** `tutti plan` says what `tutti explore` would try and why, lists situations, or prints one as an ordinary scenario. */

import { InputError } from '../../api/inputs.ts';
import { itemAt } from '../../base/lists.ts';
import { type SituationPlan, situationsMeant } from '../../harness/generated.ts';
import { ExitCode } from '../../judge/exit-codes.ts';
import { pluralize } from '../../report/index.ts';
import { formatScenario } from '../../scenario/format.ts';
import { stages } from '../../search/plan-table.ts';
import { planScenarios } from '../inputs.ts';
import { defineCommand, jsonOption, scenarioOptions } from '../options.ts';
import { measurePlan } from '../run-plan.ts';
import { type Terminal, toolVersion } from '../terminal.ts';

export const planCommand = defineCommand({
  arguments: [{ syntax: '[file]', help: 'a scenario with the key chaos', default: 'tutti.yaml' }],
  options: {
    list: { value: 'name', help: 'list the situations that --situation NAME means, such as core or crashes' },
    print: { value: 'name', help: 'print this situation as a scenario; save it beside the file' },
    json: jsonOption,
    ...scenarioOptions,
  },
  example: 'tutti plan --print crashes/server > crash.yaml',
  details: 'The plan depends on its first run. This command makes that run, but reports no finding.',
  action(file, options, terminal) {
    const { scenarios } = planScenarios([file], options);
    if (scenarios.length !== 1)
      throw InputError.of(file, `has ${pluralize(scenarios.length, 'scenario')}`, 'give one file');
    const plan = measurePlan(itemAt(scenarios, 0).prepared, 'tutti plan');
    if (options.print !== undefined) terminal.print(scenarioText(plan, options.print));
    else if (options.json) terminal.print(JSON.stringify({ toolVersion, situations: plan.entries }, undefined, 2));
    else if (options.list !== undefined) terminal.print(situationsMeant([options.list], plan).join('\n'));
    else terminal.print(overviewText(plan, terminal));
    return ExitCode.ok;
  },
});

/** Each record that applies, with the number of its situations and the mistake that it finds. */
function overviewText({ entries, parts }: SituationPlan, { colors }: Terminal): string {
  const width = Math.max(...parts.flatMap(({ records }) => records.map(({ name }) => name.length)));
  const sections = parts.map(({ title, records }) => [
    colors.strong(`${title.padEnd(width + 2)}  count  finds`),
    ...records.map(({ name, count, witness }) => `  ${name.padEnd(width)}  ${`${count}`.padStart(5)}  ${witness}`),
    '',
  ]);
  const counts = stages.map((stage) => `${stage} ${entries.filter((entry) => entry.stage === stage).length}`);
  return [
    ...sections.flat(),
    `${pluralize(entries.length, 'situation')}: ${counts.join(', ')}. To see their names: --list core`,
  ].join('\n');
}

function scenarioText(plan: SituationPlan, given: string): string {
  const names = situationsMeant([given], plan);
  if (names.length > 1)
    throw InputError.of('--print', `"${given}" means ${names.length} situations`, `choose one, such as ${names[0]}`);
  return formatScenario(plan.scenarioOf(names).data);
}
