import { ExitCode } from '../../judge/exit-codes.ts';
import { reportJsonSchema } from '../../report/index.ts';
import { historyJsonSchema } from '../../run/logs/line.ts';
import { scenarioSchema } from '../../scenario/index.ts';
import { failureJsonSchema } from '../../search/failures/file-schema.ts';
import { pickOne } from '../errors.ts';
import { defineCommand } from '../options.ts';
import type { Terminal } from '../terminal.ts';

const schemaNames = ['scenario', 'report', 'failure', 'history'] as const;

const schemaBuilders: Readonly<Record<(typeof schemaNames)[number], () => object>> = {
  scenario: scenarioSchema,
  report: reportJsonSchema,
  failure: failureJsonSchema,
  history: historyJsonSchema,
};

export const schemaCommand = defineCommand({
  arguments: [{ syntax: '[format]', help: schemaNames.join(' | '), default: 'scenario' }],
  options: {},
  example: 'tutti schema > scenario.schema.json',
  details: '`report` is the --json output of run, explore and merge. `history` is one input line of tutti check.',
  action: (format, _options, terminal) => printSchema(format, terminal),
});

function printSchema(format: string, terminal: Terminal): ExitCode {
  const schema = schemaBuilders[pickOne('tutti schema', format, schemaNames)]();
  terminal.print(JSON.stringify(schema, undefined, 2));
  return ExitCode.ok;
}
