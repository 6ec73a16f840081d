/** Parses the text of a scenario file into a scenario, or into a list of all its errors. */

import { isMap, isScalar } from 'yaml';
import { z } from 'zod';
import { completeGuarantees } from '../contract/index.ts';
import { withIds } from './actions.ts';
import { checkNames, type KnownNames, type ParseOptions } from './check-names.ts';
import { checkKeysOfSystem, checkPrograms, checkProgramsOrProtocol } from './check-programs.ts';
import { checkSections } from './checks.ts';
import { addServices, type ComposeReader } from './compose/merge.ts';
import type { Translation } from './compose/translate.ts';
import { statesDeliveryLimit } from './deadlines.ts';
import { errorAt, type ScenarioError, type SourceLocation, sortErrors } from './errors.ts';
import { faultSchema } from './faults/index.ts';
import { checkGuarantees, withRetention } from './guarantees.ts';
import { checkModel, completeModel, withDefaultsOfModel } from './model.ts';
import { applyOverrides } from './overrides.ts';
import { completePrograms, expandProgramsInRegions, programsProtocol, resolveTargets } from './programs.ts';
import { fileSchema, sections } from './schema.ts';
import { describeIssues } from './schema-errors.ts';
import { type Path, readSource, SourceDocument, toPlainData } from './source.ts';
import { type Source, sourceOf, valueAt } from './stated.ts';
import { resolveMembers } from './topology.ts';
import type { Scenario, UncheckedScenario } from './types.ts';
import { isMapping, sortedEntries } from './values/fields.ts';
import { completeWorkload, operationSchema, resolveSenders } from './workload.ts';

/** A valid scenario, with the source location of each value. */
export interface ParsedScenario {
  readonly scenario: Scenario;
  /** The sections and their keys that the file or `--set` states, such as `network` and `network.loss`. */
  readonly statedKeys: ReadonlySet<string>;
  readonly services: Translation | undefined;
  /** The settings that are ignored because the protocol given with `--protocol` does not support them. */
  readonly ignored: readonly string[];
  /**
   * Builds an error located at the value of `path`, such as `['faults', 0, 'crash']`. Used by checks that run after
   * parsing, because they need the protocol's list of nodes.
   */
  errorAt(path: Path, message: string, remedy?: string): ScenarioError;
}

/** The result of a failed parse: at least one error, sorted by position in the file. */
export interface InvalidScenario {
  readonly errors: readonly ScenarioError[];
}

export type ScenarioContent = string | SourceDocument;

interface Options extends ParseOptions {
  readonly readCompose?: ComposeReader;
  /** Loads the value of `upgrade` as the next version of `protocol`, and returns the names that then are valid. */
  readonly loadNextVersion?: (
    protocol: string,
    upgrade: string,
    location: SourceLocation,
  ) => KnownNames | InvalidScenario;
}

/** Reads a scenario. `file` is its name in errors. Never throws, whatever the text. */
export function parseScenario(
  content: ScenarioContent,
  file: string,
  givenNames: KnownNames,
  options: Options = {},
): ParsedScenario | InvalidScenario {
  const read = readContent(content, file, options);
  if ('errors' in read) return read;
  const data = completeWorkload(completePrograms(read.data));
  const source = sourceOf(data, file, read.document);
  // Report keys that do not apply to this kind of system first and stop, because errors about their values would be
  // misleading.
  const keyErrors = checkKeysOfSystem(source);
  if (keyErrors.length > 0) return { errors: sortErrors(keyErrors) };
  const whole = fileSchema.safeParse(data);
  const valid = whole.data ?? validSectionsOf(data);
  const running = options.protocol ?? valid.protocol ?? '';
  const names =
    valid.upgrade === undefined
      ? givenNames
      : (options.loadNextVersion?.(running, valid.upgrade, source.locationOf(['upgrade'])) ?? givenNames);
  if ('errors' in names) return names;
  const tiers = names.protocols.get(running)?.tiers ?? [];
  const groups = valid.programs ?? tiers.map((name) => ({ name, nodes: [] }));
  const parts = {
    ...valid,
    // A scenario runs either programs or a protocol. For programs, the protocol's name is a placeholder.
    protocol: source.has(['programs']) ? programsProtocol : valid.protocol,
    faults: valid.faults.map((rule) => rule && resolveTargets(rule, groups)),
  };
  const checked = checkNames(parts, source, names, options);
  const own = names.protocols.get(checked.protocol);
  const errors = [
    ...(whole.success ? [] : describeIssues(whole.error, source)),
    ...(isMapping(data) ? checkProgramsOrProtocol(source) : []),
    ...checkSections(parts, source),
    ...checkPrograms(parts, source),
    ...checkGuarantees(parts.guarantees, own?.guarantees, source),
    ...checkModel(parts, own?.model, source),
    ...checked.errors,
  ];
  if (!whole.success || errors.length > 0) return { errors: sortErrors(errors) };

  const { protocol, mutant, settings, sometimes, ignored } = checked;
  const name = whole.data.name ?? nameFromFile(options.absolutePath ?? file);
  const stated = withCamelCaseKeys(whole.data);
  const { programs = [], summary = '' } = stated;
  const guarantees = completeGuarantees({ ...own?.guarantees, ...stated.guarantees });
  const model = completeModel(stated.model, own?.model, programs);
  const faults = parts.faults.filter((rule) => rule !== undefined).map((rule) => withDefaultsOfModel(rule, model));
  const network = expandProgramsInRegions(whole.data.network, programs);
  const topology = resolveMembers(stated.topology, stated.programs);
  const workload = resolveSenders(whole.data.workload, stated.programs, topology.clients);
  const hasDeliveryDeadline = statesDeliveryLimit(source);
  const deadlines = { ...whole.data.deadlines, ...(hasDeliveryDeadline && { hasDeliveryDeadline: true as const }) };
  return {
    scenario: {
      ...stated,
      model,
      deadlines,
      guarantees: programs.length > 0 ? guarantees : withRetention(guarantees, topology.retention),
      network,
      topology,
      statedTopology: stated.topology,
      workload,
      faults: withIds(faults),
      tests: [],
      name,
      summary,
      protocol,
      mutant,
      settings,
      sometimes,
    },
    statedKeys: statedKeysOf(source),
    services: read.services,
    ignored,
    errorAt: (path, message, remedy) => errorAt(source.locationOf(path), message, remedy),
  };
}

function statedKeysOf(source: Source): ReadonlySet<string> {
  const keysIn = (section: string) => source.keysAt([section]).map((key) => `${section}.${key}`);
  const keys = new Set(source.keysAt([]).flatMap((section) => [section, ...keysIn(section)]));
  // With only percentiles, `chaos` still draws the limit for single deliveries.
  if (!statesDeliveryLimit(source)) keys.delete('deadlines.delivery');
  return keys;
}

interface ReadContent {
  readonly data: unknown;
  readonly document: SourceDocument;
  readonly services?: Translation;
}

function readContent(content: ScenarioContent, file: string, options: Options): ReadContent | InvalidScenario {
  const document = readDocument(content, file, options.set);
  if ('errors' in document) return document;
  completeProtocol(document, options.protocol);
  const composed = applyCompose(document, options.readCompose);
  if ('errors' in composed) return { errors: sortErrors(composed.errors) };
  const plain = toPlainData(document);
  return 'data' in plain ? { ...plain, ...composed, document } : { errors: sortErrors(plain) };
}

function readDocument(
  text: string | SourceDocument,
  file: string,
  set: readonly string[] = [],
): SourceDocument | InvalidScenario {
  const source = typeof text === 'string' ? readSource(text, file) : text;
  if (!(source instanceof SourceDocument)) return { errors: sortErrors(source) };
  const errors = applyOverrides(source, set);
  if (errors.length > 0) return { errors };
  keepTexts(source);
  removeEmptySections(source);
  return source;
}

function withCamelCaseKeys(file: z.output<typeof fileSchema>) {
  const {
    'at-least': atLeast,
    'event-order': eventOrder,
    'final-reads': finalReads,
    'start-date': startDateUs,
    ...rest
  } = file;
  return { ...rest, atLeast, eventOrder, finalReads, startDateUs };
}

/**
 * Reads the top-level sections of a scenario file, with the `--set` overrides applied. Only the `known` section is
 * validated.
 */
export function readSections(
  text: string,
  file: string,
  set: readonly string[],
): { readonly data: Readonly<Record<string, unknown>> } | InvalidScenario {
  const source = readDocument(text, file, set);
  if ('errors' in source) return source;
  const plain = toPlainData(source);
  if (!('data' in plain)) return { errors: sortErrors(plain) };
  const checked = z.looseObject({ known: sections.known }).safeParse(plain.data);
  return checked.success
    ? { data: completePrograms(plain.data) as Readonly<Record<string, unknown>> }
    : { errors: describeIssues(checked.error, source) };
}

/**
 * Uses the protocol given with `--protocol` if the scenario has none of the keys `protocol`, `programs` and `compose`.
 */
function completeProtocol(source: SourceDocument, protocol: string | undefined): void {
  const hasSystem = ['protocol', 'programs', 'compose'].some((key) => source.has([key]));
  if (protocol === undefined || hasSystem || !isMap(source.nodeAt([]))) return;
  applyOverrides(source, [`protocol=${JSON.stringify(protocol)}`]);
}

/** Adds the services of the compose file to `programs`. */
function applyCompose(
  source: SourceDocument,
  readCompose: ComposeReader = () => ({ problem: 'a compose file cannot be read here' }),
): Pick<ReadContent, 'services'> | InvalidScenario {
  if (!source.has(['compose'])) return {};
  const plain = toPlainData(source);
  if (!('data' in plain)) return { errors: plain };
  source.inlineAliases();
  const { compose } = plain.data as Readonly<Record<string, unknown>>;
  const paths = sections.compose.safeParse(compose).data;
  const counts = source.keysAt(['programs']).flatMap((name) => {
    const count = source.document.getIn(['programs', name, 'count']);
    return typeof count === 'number' ? [[name, count] as const] : [];
  });
  const services = paths?.length
    ? readCompose({ compose: paths, counts: new Map(counts) })
    : { problem: 'expected the path of a compose file, or a list of paths' };
  if ('problem' in services)
    return { errors: [errorAt(source.locationOf(['compose']), services.problem, services.remedy)] };
  const errors = [...services.errors, ...addServices(source, services)];
  return errors.length > 0 ? { errors } : { services };
}

/**
 * Parses each section and list entry of an invalid scenario separately, so that the cross-checks can report their
 * errors too. Invalid sections and entries are undefined.
 */
function validSectionsOf(data: unknown): UncheckedScenario {
  const entries = <Value>(key: string, schema: z.ZodType<Value>): readonly (Value | undefined)[] => {
    const list = valueAt(data, [key]);
    return Array.isArray(list) ? list.map((entry) => schema.safeParse(entry).data) : [];
  };
  const { operations, faults, known, ...others } = sections;
  const valid = Object.fromEntries(
    sortedEntries<z.ZodType>(others).map(([key, schema]) => [key, schema.safeParse(valueAt(data, [key])).data]),
  );
  return { ...valid, operations: entries('operations', operationSchema), faults: entries('faults', faultSchema) };
}

/**
 * Keeps the seed and environment variables as the exact text in the file. Otherwise YAML would read `seed: 007` as the
 * number 7.
 */
function keepTexts(source: SourceDocument): void {
  const programs = valuesOf(source.nodeAt(['programs'])).filter((program) => isMap(program));
  const environments = programs.flatMap((program) => [program.get('env'), program.getIn(['upgrade', 'env'])]);
  for (const node of [source.nodeAt(['seed']), ...environments.flatMap(valuesOf)]) {
    if (isScalar(node) && node.value !== null) node.value = node.source ?? String(node.value);
  }
}

function valuesOf(node: unknown): readonly unknown[] {
  return isMap(node) ? node.items.map(({ value }) => value) : [];
}

/** Treats an empty section as missing. A section is empty if, for example, all its entries are commented out. */
function removeEmptySections(source: SourceDocument): void {
  for (const key of fileSchema.keyof().options) {
    const node = source.nodeAt([key]);
    if (isScalar(node) && node.value === null) source.document.delete(key);
  }
}

/** The name of a scenario, even if it has errors. */
export function nameOfScenario(text: string, absolutePath: string): string {
  const source = readSource(text, absolutePath);
  const stated: unknown = source instanceof SourceDocument ? source.nodeAt(['name'])?.toJSON() : undefined;
  return typeof stated === 'string' ? stated : nameFromFile(absolutePath);
}

/** `scenarios/Leader crash.yaml` → `leader-crash`, and `chat/tutti.yaml` → `chat`. */
function nameFromFile(file: string): string {
  const [stem = '', folder = stem] = file
    .replace(/\.(ya?ml|m?[jt]s)$/i, '')
    .split(/[\\/]/)
    .reverse();
  const base = stem === 'tutti' ? folder : stem;
  const name = base
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, '-')
    .replace(/^-+|-+$/g, '');
  return name.slice(0, 64) || 'scenario';
}
