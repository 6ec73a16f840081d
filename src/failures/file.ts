/** Failure files: their schema, writing, reading, and loading the scenario and protocol to replay them. */

import { existsSync } from 'node:fs';
import { basename, dirname, isAbsolute, join, relative, resolve } from 'node:path';
import { type Node as JsonNode, parseTree } from 'jsonc-parser';
import { z } from 'zod';
import { roles } from '../contract/index.ts';
import { kindOf } from '../files/read.ts';
import {
  type ChosenProtocol,
  chooseProtocol,
  isProtocolFile,
  type PreparedScenario,
  prepare,
} from '../harness/prepare.ts';
import { isTrustedPath, refusalOfProtocol, trustProjectAround } from '../harness/trust.ts';
import { ScheduleError, type SetupError } from '../run/index.ts';
import { errorAt, InputError } from '../scenario/errors.ts';
import { faultClasses, type InvalidScenario, type ScenarioError, type SourceLocation } from '../scenario/index.ts';
import { didYouMean, quoteValue } from '../values/wording.ts';
import { type Failure, failureFormat } from './failure.ts';
import { findingKeySchema, findingSchema } from './finding-schema.ts';
import { scheduleFromJson, scheduleSchema, scheduleToJson } from './schedule-json.ts';

const countSchema = z.int().nonnegative();

const counterexampleSchema = z.strictObject({
  elements: z.array(
    z.strictObject({
      kind: z.enum(['fault', 'operation', 'random']),
      description: z.string(),
      isMessage: z.literal(true).optional(),
      resultWithout: z.string().optional(),
    }),
  ),
  values: z.array(z.string()).optional(),
  size: countSchema.optional(),
  sizeBeforeShrinking: countSchema,
  runs: countSchema,
  isMinimal: z.boolean(),
});

const clusterSchema = z
  .partialRecord(z.enum([...roles, 'server']), countSchema)
  .describe('number of nodes of each role');
const otherKeysSchema = z.array(findingKeySchema).describe("the keys of the run's other findings");
const struckFaultsSchema = z.array(z.string()).describe('the faults that a variation must have too');
const keepGoingSchema = z.literal(true).describe('the run continued to its end after the violation');
const eventsSchema = countSchema.describe('length of the run, if it went on after the violating event');
const digestSchema = z.string().describe('hash of the run: 16 hex digits');

const variationsSchema = z
  .strictObject({
    tried: countSchema.max(100),
    counted: countSchema,
    failed: countSchema,
    others: z.array(z.strictObject({ key: findingKeySchema, count: countSchema })),
  })
  .refine(({ counted, failed }) => failed <= counted, 'more variations have failed than were counted')
  .refine(
    ({ tried, counted, others }) => counted <= tried && others.every(({ count }) => count <= tried),
    'more variations were counted than tried',
  )
  .describe('how many variations had the finding, and each other one, before any fix');

export const failureSchema = z.strictObject({
  format: z.literal(failureFormat).describe('version of this format'),
  toolVersion: z.string().describe('name and version of tutti'),
  scenario: z.record(z.string(), z.unknown()).describe('the data of the scenario file'),
  scenarioFile: z.string().optional().describe('the file of the scenario, seen from where tutti ran'),
  protocol: z.string().optional().describe('value of --protocol: a name or a file'),
  folder: z.string().optional().describe('for programs: the folder of the scenario, seen from where tutti ran'),
  mutant: z.string().optional(),
  fingerprint: z.string().describe("hash of the protocol's code: 16 hex digits; empty if the protocol was not a file"),
  files: z.record(z.string(), z.string()).optional().describe('hash of each file of the project that the run has read'),
  folders: z
    .record(z.string(), z.string())
    .optional()
    .describe('the names in each folder of the project that the run has listed, separated by slashes'),
  binaries: z
    .record(z.string(), z.string())
    .optional()
    .describe('hash or version of each binary of the programs, by name'),
  releases: z
    .record(z.string(), z.string())
    .optional()
    .describe('version of Node, pullable digest or Debian package of these binaries'),
  machine: z.string().optional().describe('the distribution, kernel and processor on which Linux programs ran'),
  architecture: z.string().optional().describe('the processor on which Linux programs ran: x64 or arm64'),
  hasPages: z.literal(true).optional().describe('a client is a page, so the run has screens'),
  secretFiles: z
    .array(z.string())
    .optional()
    .describe('paths of the secrets and environment files that a replay reads'),
  services: z
    .record(z.string(), countSchema)
    .optional()
    .describe('number of copies of each service of the compose file'),
  schedule: scheduleSchema.describe('the faults, operations and random decisions of the run'),
  violation: findingSchema,
  faults: z
    .union([z.literal('any'), z.array(z.enum(faultClasses)).min(1)])
    .optional()
    .describe('the fault classes that the finding was tested to need; any if it needs no fault'),
  otherKeys: otherKeysSchema.optional(),
  struckFaults: struckFaultsSchema.optional(),
  cluster: clusterSchema.optional(),
  keepGoing: keepGoingSchema.optional(),
  events: eventsSchema.optional(),
  digest: digestSchema.optional(),
  variations: variationsSchema.optional(),
  harderKeys: z.array(findingKeySchema).optional().describe('the other findings of harder variations, before any fix'),
  expect: z
    .literal('held', { error: ({ input }) => `expected held, found ${quoteValue(input)}` })
    .optional()
    .describe('set by tutti keep: the file is a regression'),
  counterexample: counterexampleSchema.optional(),
  found: z
    .strictObject({
      scenario: z.record(z.string(), z.unknown()),
      schedule: scheduleSchema,
      violation: findingSchema,
      otherKeys: otherKeysSchema.optional(),
      struckFaults: struckFaultsSchema.optional(),
      cluster: clusterSchema.optional(),
      keepGoing: keepGoingSchema.optional(),
      events: eventsSchema.optional(),
      digest: digestSchema.optional(),
    })
    .optional()
    .describe('the failure before it was shrunk'),
  checkpoints: z.strictObject({ every: countSchema.min(1), digests: z.base64() }).optional(),
});

export function failureJsonSchema(): object {
  return { title: 'A failure found by tutti', ...z.toJSONSchema(failureSchema) };
}

export function failureText(failure: Failure): string {
  const { found } = failure;
  const json = {
    ...failure,
    schedule: scheduleToJson(failure.schedule),
    violation: findingToJson(failure.violation),
    ...(found && {
      found: { ...found, schedule: scheduleToJson(found.schedule), violation: findingToJson(found.violation) },
    }),
  };
  return `${jsonText(JSON.parse(JSON.stringify(json)), '')}\n`;
}

/** Indented JSON in which each decision and each fault takes one line. */
function jsonText(value: unknown, indent: string, isOneLine = false): string {
  if (typeof value !== 'object' || value === null || Object.keys(value).length === 0) return JSON.stringify(value);
  const members = Object.entries(value).map(([key, inner]) => {
    const text = jsonText(inner, `${indent}  `, isOneLine || key === 'decision' || key === 'fault');
    return Array.isArray(value) ? text : `${JSON.stringify(key)}: ${text}`;
  });
  const inside = isOneLine ? ` ${members.join(', ')} ` : `\n${indent}  ${members.join(`,\n${indent}  `)}\n${indent}`;
  return Array.isArray(value) ? `[${inside}]` : `{${inside}}`;
}

/** The schema orders the fields, so a failure has the same text before and after it is read. */
function findingToJson(finding: Failure['violation']): object {
  return findingSchema.safeParse(JSON.parse(JSON.stringify(finding))).data ?? finding;
}

/** The failure in a file, or the mistake in it. Never throws. */
export function readFailure(text: string, file: string): Failure | ScenarioError {
  const fileError = (message: string, remedy?: string) => errorAt({ file, line: 1, column: 1 }, message, remedy);
  let data: unknown;
  try {
    data = JSON.parse(text);
  } catch (error) {
    return jsonSyntaxError(error, text, file);
  }
  if (typeof data !== 'object' || data === null || !('format' in data) || !('schedule' in data)) {
    return fileError('is not a failure file', 'tutti explore writes failure files');
  }
  if ('savedBy' in data) return fileError('is a saved run of tutti play', 'repeat it with tutti replay');
  const { format } = data;
  if (typeof format === 'number' && format !== failureFormat) {
    return fileError(
      `is of format ${format}, but this version of tutti reads format ${failureFormat}`,
      format > failureFormat ? 'update tutti' : 'find the failure again',
    );
  }
  const parsed = failureSchema.safeParse(data);
  if (!parsed.success) {
    return schemaError(parsed.error.issues, text, file);
  }
  try {
    return failureFromJson(parsed.data);
  } catch (error) {
    return fileError(`invalid message in the schedule: ${(error as Error).message}`);
  }
}

/** A misspelled key is both unknown and missing. Reports the unknown key, and suggests the missing one. */
export function schemaError(issues: readonly z.core.$ZodIssue[], text: string, file: string): ScenarioError {
  const issue = issues.find(({ code }) => code === 'unrecognized_keys') ?? issues[0];
  const path = (issue?.path ?? []).map((step) => (typeof step === 'symbol' ? String(step) : step));
  const remedy = 'use the file as tutti wrote it';
  if (issue?.code !== 'unrecognized_keys') {
    return errorAt(locationOfValue(text, file, path), `${path.join('.') || 'the file'}: ${issue?.message}`, remedy);
  }
  const [key = ''] = issue.keys;
  const missing = issues.flatMap(({ path: other }) => (other.length === path.length + 1 ? String(other.at(-1)) : []));
  return errorAt(
    locationOfValue(text, file, [...path, key]),
    `unknown key "${key}"${didYouMean(key, missing)}`,
    remedy,
  );
}

type FileData = z.infer<typeof failureSchema>;

function failureFromJson(data: FileData): Failure {
  const { found } = data;
  // The schema allows undefined for optional keys, and the type does not. JSON has no undefined.
  return {
    ...data,
    schedule: scheduleFromJson(data.schedule),
    ...(found && { found: { ...found, schedule: scheduleFromJson(found.schedule) } }),
  } as Failure;
}

/** The position is as exact as the message of `JSON.parse`. */
function jsonSyntaxError(error: unknown, text: string, file: string): ScenarioError {
  const { message } = error as Error;
  const offset = Number(/position (\d+)/.exec(message)?.[1] ?? (/end of JSON/.test(message) ? text.length : 0));
  const before = text.slice(0, offset).split('\n');
  const location = { file, line: before.length, column: (before.at(-1)?.length ?? 0) + 1 };
  const isTruncated = /end of JSON|Unterminated/.test(message) || offset >= text.trimEnd().length;
  const problem = isTruncated ? 'the file is incomplete' : 'is not JSON';
  return errorAt(location, problem, 'use the file as tutti wrote it');
}

/** From the root: keys of objects, indices of lists. */
type JsonPath = readonly (string | number)[];

/** The position of the value at a path, or of the nearest enclosing value that exists. The text must be valid JSON. */
export function locationOfValue(text: string, file: string, path: JsonPath): SourceLocation {
  let node = treeOf(text);
  for (const step of path) {
    const child = childOf(node, step);
    if (child === undefined) break;
    node = child;
  }
  const before = text.slice(0, node?.offset ?? 0).split('\n');
  return { file, line: before.length, column: (before.at(-1)?.length ?? 0) + 1 };
}

/** Replaces everything but the value of one top-level key with spaces, so that line numbers stay right. */
export function blankAllButValue(text: string, key: string): string {
  const { offset: from = 0, length = 0 } = childOf(treeOf(text), key) ?? {};
  const to = from + length;
  const blank = (part: string) => part.replace(/[^\r\n]/g, ' ');
  return blank(text.slice(0, from)) + text.slice(from, to) + blank(text.slice(to));
}

/** Undefined if the text is nested so deeply that the parser overflows the stack. */
function treeOf(text: string): JsonNode | undefined {
  try {
    return parseTree(text);
  } catch (error) {
    if (error instanceof RangeError) return undefined;
    throw error;
  }
}

/** If a key is repeated, the last one counts, as in `JSON.parse`. The library's own lookup takes the first. */
function childOf(node: JsonNode | undefined, step: string | number): JsonNode | undefined {
  if (node?.type === 'array') return typeof step === 'number' ? node.children?.[step] : undefined;
  const properties = node?.children?.map(({ children = [] }) => children);
  const [, value] = properties?.findLast(([key]) => key?.value === step) ?? [];
  return value;
}

/** The fields that say which scenario and which code a file runs. */
type RunSource = Pick<
  Failure,
  'scenario' | 'scenarioFile' | 'protocol' | 'folder' | 'mutant' | 'fingerprint' | 'expect'
>;

/** A failure file, or a saved run. */
export interface RunFile {
  readonly file: string;
  readonly text: string;
  readonly failure: RunSource;
}

/** A failure with its file, for errors that name a line. */
export interface FailureFile extends RunFile {
  readonly failure: Failure;
}

/**
 * Loads the scenario and the protocol of a failure. Fails if they no longer exist. `protocol` replaces the protocol
 * that the failure names, and `set` changes its scenario.
 */
export function prepareFailure(
  failureFile: RunFile,
  protocol?: string,
  set?: readonly string[],
): PreparedScenario | InvalidScenario {
  const { file, text, failure } = failureFile;
  trustProjectAround(file);
  try {
    const chosen = protocol === undefined ? protocolOfFailure(failureFile) : chooseProtocol(protocol);
    const folder = findProgramsFolder(failure, file);
    // Large messages in the schedule must not count against the size limit of a scenario.
    const input = { file, text: blankAllButValue(text, 'scenario').trimEnd(), mutant: failure.mutant, folder, set };
    const prepared = prepare({ ...input, scenarioFile: findScenarioFile(failure, file), isUntrusted: true }, chosen);
    return 'errors' in prepared
      ? { errors: prepared.errors.map((error) => withRenameHint(errorInFailureFile(error, failureFile))) }
      : prepared;
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    const { errors } = error;
    return { errors: protocol === undefined ? errors.map((each) => errorInFailureFile(each, failureFile)) : errors };
  }
}

/** The error with its position in the file. Undefined if it concerns the protocol's code. */
export function setupErrorIn({ file, text, failure }: RunFile, error: SetupError): ScenarioError | undefined {
  const path = error instanceof ScheduleError ? ['schedule', ...error.keyPath] : ['scenario', ...error.path];
  const remedy = failure.expect === 'held' ? 'if this regression no longer fits your system, delete it' : undefined;
  return path.length === 1 ? undefined : errorAt(locationOfValue(text, file, path), error.message, remedy);
}

function protocolOfFailure(failureFile: RunFile): ChosenProtocol | undefined {
  const { protocol, fingerprint } = failureFile.failure;
  if (protocol === undefined) return undefined;
  if (fingerprint !== '') return findProtocolFile(failureFile, protocol);
  const message = `${protocol} was passed as a value when this failure was found, so its file is unknown`;
  throw new InputError([
    errorAt(
      locationOfValue(failureFile.text, failureFile.file, ['protocol']),
      message,
      'name the file: --protocol FILE',
    ),
  ]);
}

/** Where the path of a failure's protocol starts. A regression takes that path from its scenario. */
export function findProtocolFolder({ file, failure }: RunFile, path: string): string | undefined {
  const scenarioFile = failure.expect === 'held' ? findScenarioFile(failure, file) : undefined;
  if (scenarioFile !== undefined && existsSync(join(dirname(scenarioFile), path))) return dirname(scenarioFile);
  return findBaseFolder(file, path);
}

function findProtocolFile(failureFile: RunFile, protocolSpecifier: string): ChosenProtocol {
  const { file, text } = failureFile;
  if (!isProtocolFile(protocolSpecifier)) return chooseProtocol(protocolSpecifier);
  const isOnOtherDrive = isAbsolute(protocolSpecifier) && existsSync(protocolSpecifier);
  const base = isOnOtherDrive ? '.' : findProtocolFolder(failureFile, protocolSpecifier);
  const location = locationOfValue(text, file, ['protocol']);
  if (base !== undefined) {
    const path = base === '.' ? protocolSpecifier : join(base, protocolSpecifier);
    const refusal = refusalOfProtocol(path);
    if (refusal === undefined) return chooseProtocol(path);
    throw new InputError([errorAt(location, refusal.message, refusal.remedy)]);
  }
  throw new InputError([
    errorAt(
      location,
      `there is no protocol file ${protocolSpecifier}, neither in the current folder nor in one above the failure file`,
      'run tutti in the folder where the failure was found, or correct the path',
    ),
  ]);
}

/** The base folder of the paths of a failure's programs, relative to the current folder. */
export function findProgramsFolder(failure: RunSource, file: string): string | undefined {
  const { folder, scenario, scenarioFile, expect } = failure;
  if (folder === undefined) return undefined;
  if (expect === 'held' && scenarioFile !== undefined && isInRegressionFolder(file))
    return dirname(findScenarioFile(failure, file) ?? join(dirname(file), '..', basename(scenarioFile)));
  if (isAbsolute(folder)) return folder;
  const programs = Object.values((scenario.programs ?? {}) as Readonly<Record<string, { readonly run?: string }>>);
  const paths = [...programs.map((program) => program?.run), scenario.compose].flat();
  const known = paths.find((path): path is string => typeof path === 'string' && !isAbsolute(path));
  // The folder where tutti ran is the one from which the scenario or a program can be found.
  const signs = [scenarioFile, known && join(folder, known)].flatMap((path) => path ?? []);
  const base = signs.map((path) => findBaseFolder(file, path)).find((each) => each !== undefined);
  return join(base ?? (existsSync(folder) ? '.' : (findBaseFolder(file, folder) ?? '.')), folder);
}

/**
 * The file of a failure's scenario, relative to the current folder. Undefined if it is gone, or lies outside the user's
 * projects. A regression moves with its scenario, so it finds the scenario by its name alone.
 */
export function findScenarioFile({ scenarioFile, expect }: RunSource, file: string): string | undefined {
  if (scenarioFile === undefined) return undefined;
  const isFile = (path: string) => existsSync(path) && kindOf(path) === 'file';
  if (expect === 'held' && isInRegressionFolder(file)) {
    const paths = scenarioFoldersOf(file).map((folder) => join(folder, basename(scenarioFile)));
    return paths.find(isFile);
  }
  // Windows has no relative path to another drive.
  const path = isAbsolute(scenarioFile) ? scenarioFile : join(findBaseFolder(file, scenarioFile) ?? '.', scenarioFile);
  return isFile(path) && isTrustedPath(dirname(path)) ? path : undefined;
}

export function isInRegressionFolder(file: string): boolean {
  return basename(dirname(resolve(file))) === regressionFolderName;
}

/** The inverse of `regressionFoldersOf`. */
function scenarioFoldersOf(regression: string): readonly string[] {
  const above = join(dirname(regression), '..');
  return basename(resolve(above)) === 'scenarios' ? [above, join(above, '..')] : [above];
}

export const regressionFolderName = 'regressions';

/** The folders that may have regressions of a scenario. `tutti keep` writes to the first. */
export function regressionFoldersOf(scenarioFile: string): readonly [string, string] {
  const folder = dirname(scenarioFile);
  return [join(folder, regressionFolderName), join(folder, 'scenarios', regressionFolderName)];
}

/**
 * Paths in a failure file start in the folder where tutti ran. This looks for that folder above the file. The current
 * folder comes later, because it may be another project whose files have the same names.
 */
function findBaseFolder(file: string, path: string): string | undefined {
  const folders: string[] = [];
  for (let folder = resolve(dirname(file)); folder !== dirname(folder); folder = dirname(folder)) {
    folders.push(relative('.', folder) || '.');
  }
  return [...folders, '.', relative('.', '/') || '.'].find((folder) => existsSync(join(folder, path)));
}

/** Turns errors about the options `--protocol` and `--mutant` into errors about values of the file. */
function errorInFailureFile(error: ScenarioError, { file, text }: RunFile): ScenarioError {
  const path: JsonPath | undefined = { '--protocol': ['protocol'], '--mutant': ['mutant'] }[error.file];
  return path === undefined ? error : errorAt(locationOfValue(text, file, path), error.message, error.remedy);
}

/** For the renames that tutti cannot follow, such as those of two servers at once. */
export function withRenameHint(error: ScenarioError): ScenarioError {
  if (!/^there is no (program|server|client|file|folder) /.test(error.message)) return error;
  const hint = 'after a rename, replace the old name in this file, everywhere';
  return { ...error, remedy: error.remedy === undefined ? hint : `${error.remedy}; ${hint}` };
}

/** Distinguishes failure files from scenarios in JSON. */
export function isFailureText(text: string): boolean {
  try {
    const data: unknown = JSON.parse(text);
    return typeof data === 'object' && data !== null && 'format' in data && 'schedule' in data;
  } catch {
    return false;
  }
}
