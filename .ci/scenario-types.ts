/**
 * `scenario-types.ts FILE` generates the TypeScript types of scenario objects from their JSON Schema. Unlike types that
 * zod infers, these show the description of each key in an editor, and have short names in the compiler's errors.
 */
import { writeFileSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { itemAt } from '../src/base/lists.ts';
import { scenarioSchema } from '../src/scenario/index.ts';
import { jsonSchemaOf, quantity, quantityRange } from '../src/scenario/values/fields.ts';
import { duration, fraction, memory, rate, size } from '../src/scenario/values/units.ts';
import type { JsonSchema } from '../test/unit/scenario/json-schema.ts';

type Schema = JsonSchema & { readonly $ref?: string; readonly $defs?: Readonly<Record<string, Schema>> };

const quantities = { Duration: duration, Fraction: fraction, Size: size, Memory: memory, Rate: rate };
const ranges = { Duration: duration, Size: size };

const units = [
  ...Object.entries(quantities).map(([name, kind]) => ({
    name,
    schema: jsonSchemaOf(quantity(kind)),
    type: `0 | \`\${number}\${${union([...kind.units.keys()].map(literal))}}\``,
  })),
  ...Object.entries(ranges).map(([name, kind]) => ({
    name: `${name}Range`,
    schema: jsonSchemaOf(quantityRange(kind)),
    type: `${name} | \`\${${name}}..\${${name}}\``,
  })),
];

writeFileSync(itemAt(process.argv, 2), scenarioTypes());

function scenarioTypes(): string {
  const { properties = {}, $defs = {} }: Schema = scenarioSchema();
  const { faults, operations } = properties;
  const named = { ...$defs, fault: faults?.items, operation: operations?.items };
  const keys = {
    ...properties,
    faults: { ...faults, items: { $ref: 'fault' } as Schema },
    operations: { ...operations, items: { $ref: 'operation' } as Schema },
  };
  return [
    '/** The types of scenario objects. The build generates this file with .ci/scenario-types.ts. Do not edit. */',
    `export interface ScenarioKeys ${objectType({ properties: keys })}`,
    ...Object.entries(named).map(([id, schema]) => `export type ${nameOf(id)} = ${typeOf(schema)};`),
    ...units.map(({ name, type }) => `export type ${name} = ${type};`),
  ].join('\n\n');
}

function typeOf(schema: Schema | boolean | undefined): string {
  if (typeof schema !== 'object') throw new Error(`expected a schema, found ${schema}`);
  if (schema.$ref !== undefined) return nameOf(schema.$ref.replace('#/$defs/', ''));
  if (schema.anyOf !== undefined) return alternativesType(schema.anyOf);
  if (schema.enum !== undefined) return union(schema.enum.map(literal));
  if ('const' in schema) return literal(schema.const);
  if (schema.prefixItems !== undefined) return `readonly [${schema.prefixItems.map(typeOf).join(', ')}]`;
  if (schema.type === 'array') return `readonly (${typeOf(schema.items)})[]`;
  if (schema.type === 'object') return objectType(schema);
  if (schema.type === undefined) throw new Error(`no type for ${JSON.stringify(schema)}`);
  return union([schema.type].flat().map((type) => (type === 'integer' ? 'number' : type)));
}

/** Writes the keys that all alternatives share only once, such as the timing of faults. */
function alternativesType(alternatives: readonly Schema[]): string {
  const unit = units.find(({ schema }) => isDeepStrictEqual(schema.anyOf, alternatives));
  if (unit !== undefined) return unit.name;
  const members = alternatives.map(membersOf);
  const shared = members[0]?.filter((member) => members.every((own) => own.includes(member))) ?? [];
  if (shared.length > 0) {
    const rest = members.map((own) => block(own.filter((member) => !shared.includes(member))));
    return `${block(shared)} & (${union(rest)})`;
  }
  // A plain `string` would absorb the keywords, and an editor could not offer them.
  const hasKeywords = alternatives.some((each) => each.enum !== undefined);
  return union(alternatives.map(typeOf).map((type) => (hasKeywords && type === 'string' ? '(string & {})' : type)));
}

function objectType(schema: Schema): string {
  if (schema.properties !== undefined) return block(membersOf(schema));
  return `{ readonly [name: string]: ${typeOf(schema.additionalProperties)} }`;
}

function membersOf({ properties = {}, required = [] }: Schema): string[] {
  return Object.entries(properties).map(([key, value]) => {
    const hasDefault = value.default !== undefined && typeof value.default !== 'object';
    const comment = `${value.description}${hasDefault ? ` Default: ${value.default}.` : ''}`;
    return `/** ${comment} */\nreadonly ${literal(key)}${required.includes(key) ? '' : '?'}: ${typeOf(value)};`;
  });
}

/** `ScenarioAtLeast` for `at-least`. */
function nameOf(id: string): string {
  return `Scenario${id.replace(/(?:^|-)(.)/g, (_, letter: string) => letter.toUpperCase())}`;
}

function block(members: readonly string[]): string {
  return `{\n${members.join('\n')}\n}`;
}

function union(types: readonly string[]): string {
  return [...new Set(types)].join(' | ');
}

function literal(value: unknown): string {
  return JSON.stringify(value);
}
