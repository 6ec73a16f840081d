/** `tutti plan` lists the situations that `tutti explore` would try, or prints one as an ordinary scenario. */

import { InputError } from '../../api/inputs.ts';
import { itemAt } from '../../base/lists.ts';
import { type SituationPlan, situationsMeant } from '../../harness/generated.ts';
import { ExitCode } from '../../judge/exit-codes.ts';
import { pluralize } from '../../report/index.ts';
import { formatScenario } from '../../scenario/format.ts';
import { planScenarios } from '../inputs.ts';
import { defineCommand, jsonOption, scenarioOptions } from '../options.ts';
import { measurePlan } from '../run-plan.ts';
import { type Terminal, toolVersion } from '../terminal.ts';

export const planCommand = defineCommand({
  arguments: [{ syntax: '[file]', help: 'a scenario with the key chaos', default: 'tutti.yaml' }],
  options: {
    print: { value: 'name', help: 'print this situation as a scenario; save it beside the file' },
    json: jsonOption,
    ...scenarioOptions,
  },
  example: 'tutti plan --print crashes-in-traffic/server > crash.yaml',
  details: 'The plan depends on its first run. This command makes that run, but reports no finding.',
  action(file, options, terminal) {
    const { scenarios } = planScenarios([file], options);
    if (scenarios.length !== 1)
      throw InputError.of(file, `has ${pluralize(scenarios.length, 'scenario')}`, 'give one file');
    const plan = measurePlan(itemAt(scenarios, 0).prepared, 'tutti plan');
    if (options.print !== undefined) terminal.print(scenarioText(plan, options.print));
    else if (options.json) terminal.print(JSON.stringify({ toolVersion, situations: plan.entries }, undefined, 2));
    else terminal.print(listText(plan, terminal));
    return ExitCode.ok;
  },
});

function listText({ groups, entries }: SituationPlan, { colors }: Terminal): string {
  const lines = groups.flatMap((names, group) =>
    names.map((name, place) => `${colors.faint((place === 0 ? `run ${group + 1}` : '').padEnd(8))}${name}`),
  );
  return [...lines, '', `${pluralize(entries.length, 'situation')} in ${pluralize(groups.length, 'run')}`].join('\n');
}

function scenarioText(plan: SituationPlan, given: string): string {
  const names = situationsMeant([given], plan);
  if (names.length > 1)
    throw InputError.of('--print', `"${given}" means ${names.length} situations`, `choose one, such as ${names[0]}`);
  return formatScenario(plan.scenarioOf(names).data);
}
