import { failureJsonSchema } from '../../failures/file.ts';
import { historyJsonSchema } from '../../history-files/line.ts';
import { reportJsonSchema } from '../../report/index.ts';
import { scenarioSchema } from '../../scenario/index.ts';
import { pickOne } from '../errors.ts';
import { ExitCode } from '../exit-codes.ts';
import { defineCommand } from '../options.ts';
import type { Terminal } from '../terminal.ts';

const schemaNames = ['scenario', 'report', 'failure', 'history'] as const;

const schemaBuilders: Readonly<Record<(typeof schemaNames)[number], () => object>> = {
  scenario: () => shareSchemas(scenarioSchema()),
  report: reportJsonSchema,
  failure: failureJsonSchema,
  history: historyJsonSchema,
};

export const schemaCommand = defineCommand({
  arguments: [{ syntax: '[format]', help: schemaNames.join(' | '), default: 'scenario' }],
  options: {},
  example: 'tutti schema > scenario.schema.json',
  details: '`report` is what run, explore and merge print with --json, `history` a line that check reads.',
  action: (format, _options, terminal) => printSchema(format, terminal),
});

function printSchema(format: string, terminal: Terminal): ExitCode {
  const schema = schemaBuilders[pickOne('tutti schema', format, schemaNames)]();
  terminal.print(JSON.stringify(schema, undefined, 2));
  return ExitCode.asExpected;
}

type JsonSchema = Readonly<Record<string, unknown>>;

/** In characters. A shorter schema is easier to read inline than behind a reference. */
const minSharedLength = 240;

/** Schemas that differ only in these keywords are shared. */
const annotationKeys = ['description', 'default'] as const;

/** Keywords whose value is a schema or a list of schemas. `properties`, a map of schemas, is handled separately. */
const schemaKeywords: ReadonlySet<string> = new Set([
  'anyOf',
  'items',
  'prefixItems',
  'additionalProperties',
  'propertyNames',
]);

/**
 * The same schema with `$defs` for long parts that occur more than once, numbered by first use. Every fault
 * allows the same nodes, times and links; written out each time they make the schema unreadable.
 */
export function shareSchemas(schema: JsonSchema): JsonSchema {
  const uses = new Map<string, number>();
  const count = (part: JsonSchema): JsonSchema => {
    const text = schemaKey(part);
    if (text.length >= minSharedLength) uses.set(text, (uses.get(text) ?? 0) + 1);
    return mapSubschemas(part, count);
  };
  count(schema);
  const names = new Map<string, string>();
  const definitions: Record<string, unknown> = {};
  const share = (part: JsonSchema): JsonSchema => {
    const text = schemaKey(part);
    if ((uses.get(text) ?? 0) < 2) return mapSubschemas(part, share);
    let name = names.get(text);
    if (name === undefined) {
      name = `shared${names.size + 1}`;
      names.set(text, name);
      definitions[name] = undefined;
      definitions[name] = mapSubschemas(withoutAnnotations(part), share);
    }
    const annotations = annotationKeys.filter((key) => key in part).map((key) => [key, part[key]]);
    return { $ref: `#/$defs/${name}`, ...Object.fromEntries(annotations) };
  };
  const whole = mapSubschemas(schema, share);
  return names.size === 0 ? whole : { ...whole, $defs: definitions };
}

/** Replaces the direct subschemas of a schema. */
function mapSubschemas(schema: JsonSchema, replace: (part: JsonSchema) => JsonSchema): JsonSchema {
  const replaceIn = (value: unknown): unknown => {
    if (Array.isArray(value)) return value.map(replaceIn);
    return isObject(value) ? replace(value) : value;
  };
  const entries = Object.entries(schema).map(([word, value]) => {
    if (word === 'properties' && isObject(value)) {
      return [word, Object.fromEntries(Object.entries(value).map(([key, part]) => [key, replaceIn(part)]))];
    }
    return [word, schemaKeywords.has(word) ? replaceIn(value) : value];
  });
  return Object.fromEntries(entries);
}

function withoutAnnotations(schema: JsonSchema): JsonSchema {
  return Object.fromEntries(
    Object.entries(schema).filter(([key]) => !annotationKeys.some((annotation) => annotation === key)),
  );
}

function schemaKey(schema: JsonSchema): string {
  return JSON.stringify(withoutAnnotations(schema));
}

function isObject(value: unknown): value is JsonSchema {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
