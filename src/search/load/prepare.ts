/** Turns the text of a scenario and the name or file of a protocol into a `PreparedScenario`, which can run. */

import { existsSync } from 'node:fs';
import { basename, dirname, extname, resolve } from 'node:path';
import { defined } from '../../base/assert.ts';
import { kindOf } from '../../base/files/read.ts';
import type { ContractViolation, Protocol } from '../../contract/index.ts';
import { frequentTrafficLines } from '../../explain/frequent-traffic.ts';
import { explainFinding, withExplanations } from '../../explain/index.ts';
import type { Finding } from '../../judge/index.ts';
import { ProgramError, programSystem } from '../../programs/index.ts';
import {
  type FailureReport,
  type FinishedRun,
  failureReportOf,
  findingToShow,
  knownNamesOf,
  protocolSystem,
  type RunOptions,
  type RunReport,
  type RunResult,
  runWithDetails,
  type SetupError,
  withDescribingTrace,
} from '../../run/index.ts';
import type { ComposeReader } from '../../scenario/compose/merge.ts';
import { errorAt, InputError } from '../../scenario/errors.ts';
import {
  type InvalidScenario,
  type ParsedScenario,
  type ProgramPlan,
  parseScenario,
  type ScenarioContent,
  type ScenarioError,
} from '../../scenario/index.ts';
import { nextVersionOf } from '../../scenario/programs.ts';
import { didYouMean } from '../../scenario/values/wording.ts';
import type { SystemUnderTest } from '../../simulator/index.ts';
import { type Schedule, scheduleOfSeed, seedOf } from '../../simulator/random/index.ts';
import type { Profile } from '../plan/index.ts';
import { rejectBrokenOpen, rejectBrokenSteps } from './broken-page.ts';
import { type Build, buildsOf } from './builds.ts';
import { registry } from './built-in-protocols.ts';
import { readCompose } from './compose.ts';
import { credentialFinder, withMaskedErrors } from './credentials.ts';
import { unlessAborted } from './deadline.ts';
import { builtInProtocolFingerprint, programsFingerprint } from './fingerprint.ts';
import { chaosOf, completeProfile, profileOf, withGenerated } from './generated.ts';
import { loadProtocol } from './load-protocol.ts';
import { missingPartOf } from './program-files.ts';
import { ProtocolSources } from './protocol-sources.ts';
import { type MergeBase, mergeBaseOf } from './scenario-edits.ts';
import { isTrustedPath, refusalOfCompose, refusalOfProgram, trustFile, trustProgram } from './trust.ts';

/** A protocol that replaces the one that the scenario names. */
export interface ChosenProtocol {
  /** The name or path as the user wrote it. */
  readonly protocolSpecifier: string;
  readonly protocol: Protocol;
  /** Evaluates the protocol's modules again, which resets their variables. */
  readonly reloadProtocol?: () => Protocol;
  /** The calls of banned APIs, such as `Date.now`, that the protocol's module made while it was loaded. */
  readonly contractViolations: readonly ContractViolation[];
  /**
   * A hash of the protocol's code. Undefined for a built-in protocol, and empty if the source code is not available.
   */
  readonly fingerprint?: string;
  /** The modules of a protocol that was loaded from a file. */
  readonly files?: readonly string[];
}

export interface ScenarioInput {
  /** The file name to show in error messages. */
  readonly file: string;
  readonly text: string;
  /** The text as the user wrote it, if `text` has the protocol's name in place of its file. */
  readonly originalText?: string;
  /** Values of `--set`: `key=value`. */
  readonly set?: readonly string[] | undefined;
  readonly mutant?: string | undefined;
  /** The base folder for paths of programs. Default: the folder of `file`. */
  readonly folder?: string | undefined;
  /** If `text` comes from a failure file, the path of the original scenario file, if that is known. */
  readonly scenarioFile?: string | undefined;
  /** The state of `scenarioFile` from which `text` was derived. */
  readonly mergeBase?: MergeBase | undefined;
  /** Whether the text may come from a failure file. If so, the files and binaries that it can use are restricted. */
  readonly isUntrusted?: boolean | undefined;
}

/** A scenario with its protocol, ready to run. */
export interface PreparedScenario extends ParsedScenario {
  readonly file: string;
  /** The file that the user has written. Undefined for a scenario that was given as text or data. */
  readonly scenarioFile: string | undefined;
  /** The state of `scenarioFile` from which `data` was derived. */
  readonly mergeBase: MergeBase | undefined;
  /** The base folder of the paths in the scenario. Undefined if the scenario runs a protocol. */
  readonly folder: string | undefined;
  /** Returns each binary and container image that the scenario runs, by name. Reads the files to hash them. */
  binaries(): ReadonlyMap<string, Build>;
  readonly system: SystemUnderTest;
  /**
   * The protocol that replaces the one that the scenario names. Undefined if nothing replaces it, or if the scenario
   * runs programs.
   */
  readonly chosen: ChosenProtocol | undefined;
  readonly mutant: string | undefined;
  /** The values of `--set`, which are already applied to `data`. */
  readonly sets: readonly string[];
  /** The value of `--protocol`. */
  readonly protocolSpecifier: string | undefined;
  /** A hash of the protocol's code or the programs' entry files: 16 hex digits, or empty if the code is unknown. */
  readonly fingerprint: string;
  /** A shorter time limit for handlers than the scenario's. It speeds up shrinking when a handler never returns. */
  readonly handlerMs?: number;
  /** Whether `chaos` generated this scenario. */
  readonly isGenerated?: true;
}

/**
 * Finds a built-in protocol by name, or loads a protocol from a file. A specifier without dots and slashes is a name.
 * `origin` is the option that the error for an unknown name refers to.
 *
 * @throws InputError if the protocol does not exist or cannot be loaded.
 */
export function chooseProtocol(protocolSpecifier: string, origin = '--protocol'): ChosenProtocol {
  const known = registry.get(protocolSpecifier);
  if (known !== undefined) return { protocolSpecifier, protocol: known, contractViolations: [] };
  if (!isProtocolFile(protocolSpecifier)) throw new InputError([unknownProtocolError(protocolSpecifier, origin)]);
  const { protocol, reloadProtocol, fingerprint, files, contractViolations } = loadProtocol(protocolSpecifier);
  trustFile(protocolSpecifier);
  return protocol === undefined
    ? { protocolSpecifier, protocol: placeholderProtocol(protocolSpecifier), fingerprint, files, contractViolations }
    : { protocolSpecifier, protocol, reloadProtocol, fingerprint, files, contractViolations };
}

/** Whether a protocol is given by its file, not by its name. */
export function isProtocolFile(protocolSpecifier: string): boolean {
  return /[./\\]/.test(protocolSpecifier);
}

/** Parses the scenario and loads its protocol or programs. `chosen`, if given, replaces the scenario's own protocol. */
export function prepare(
  input: Omit<ScenarioInput, 'text'> & { readonly text: ScenarioContent },
  chosen?: ChosenProtocol,
  reader = composeReaderOf(input),
): PreparedScenario | InvalidScenario {
  const { file, text, originalText = text, folder = dirname(file), isUntrusted } = input;
  const protocols = new Map(registry);
  if (chosen !== undefined) protocols.set(chosen.protocol.name, chosen.protocol);
  const options = { protocol: chosen?.protocol.name, set: input.set, absolutePath: resolve(file), readCompose: reader };
  const namesAllowedInScenario = knownNamesOf(protocols.values());
  const parsed = parseScenario(text, file, namesAllowedInScenario, options);
  // An untrusted failure file must not be able to choose which `.env` file tutti reads.
  const trustedFolder = () => (isUntrusted && !isTrustedPath(folder) ? '.' : folder);
  if ('errors' in parsed) return withMaskedErrors(parsed, {}, trustedFolder());
  const { scenario } = parsed;
  const loaded =
    scenario.programs === undefined
      ? loadedProtocol(defined(protocols.get(scenario.protocol), 'the protocol'), chosen)
      : loadedPrograms(scenario.programs, { ...parsed, file, folder, isUntrusted }, chosen);
  if ('errors' in loaded) return withMaskedErrors(loaded, parsed, trustedFolder());
  const errors = input.mutant === undefined ? [] : unknownMutantErrors(input.mutant, loaded.system);
  if (errors.length > 0) return { errors };
  const mutant = input.mutant ?? scenario.mutant;
  const isUsersFile = !isUntrusted && kindOf(file) === 'file';
  if (isUsersFile) trustFile(dirname(file));
  return {
    ...parsed,
    ...loaded,
    file,
    scenarioFile: isUsersFile ? file : input.scenarioFile,
    mergeBase:
      isUsersFile && typeof originalText === 'string' ? mergeBaseOf(originalText, file, input.set) : input.mergeBase,
    chosen,
    mutant,
    sets: input.set ?? [],
    protocolSpecifier: chosen?.protocolSpecifier,
  };
}

function composeReaderOf({ file, folder = dirname(file), isUntrusted }: Omit<ScenarioInput, 'text'>): ComposeReader {
  return (request) => {
    for (const path of [request.compose].flat()) {
      if (!isUntrusted) trustFile(resolve(folder, path));
      const refusal = isUntrusted && refusalOfCompose(path, folder);
      if (refusal) return { problem: refusal.message, remedy: refusal.remedy };
    }
    return readCompose(request, folder);
  };
}

type LoadedSystem = Pick<PreparedScenario, 'system' | 'fingerprint' | 'folder' | 'binaries'>;
type ScenarioFile = Pick<PreparedScenario, 'errorAt' | 'file' | 'scenario' | 'services'> &
  Pick<ScenarioInput, 'isUntrusted'> & { readonly folder: string };

function loadedProtocol(protocol: Protocol, chosen: ChosenProtocol | undefined): LoadedSystem {
  const isShipped = registry.get(protocol.name) === protocol;
  return {
    system: protocolSystem(protocol, {
      ...chosen,
      newSourceFinder: isShipped ? undefined : () => new ProtocolSources(),
    }),
    fingerprint: chosen?.fingerprint ?? builtInProtocolFingerprint(protocol.name),
    folder: undefined,
    binaries: () => new Map(),
  };
}

function loadedPrograms(
  programs: readonly ProgramPlan[],
  source: ScenarioFile,
  chosen: ChosenProtocol | undefined,
): LoadedSystem | InvalidScenario {
  const errors = programErrors(programs, source, chosen);
  if (errors.length > 0) return { errors };
  if (!source.isUntrusted) for (const program of programs) trustProgram(program, source.folder);
  try {
    return {
      system: {
        ...programSystem(programs, source.folder, source.scenario.startDateUs, source.scenario.guarantees.to),
        findCredentials: credentialFinder(source, source.folder),
      },
      fingerprint: programsFingerprint(programs, source.folder, source.services),
      folder: source.folder,
      binaries: () => buildsOf(programs, source.folder),
    };
  } catch (error) {
    if (!(error instanceof ProgramError)) throw error;
    return { errors: [source.errorAt(['programs', error.program, error.key], error.message, error.remedy)] };
  }
}

/**
 * Returns errors for program files that are missing or not allowed, and for `--protocol` on a scenario with programs.
 */
function programErrors(
  programs: readonly ProgramPlan[],
  { errorAt: errorAtPath, file, folder, isUntrusted }: ScenarioFile,
  chosen: ChosenProtocol | undefined,
): readonly ScenarioError[] {
  if (chosen !== undefined) {
    const message = `${file} runs programs, so a protocol cannot be chosen for it`;
    return [errorAt({ file: '--protocol', line: 0, column: 0 }, message, 'leave the option out for this scenario')];
  }
  return programs.flatMap((program) => {
    const missing = missingPartOf(program, folder);
    if (missing) return errorAtPath(['programs', program.name, missing.key], missing.message, missing.remedy);
    const next = nextVersionOf(program);
    const ofNext = next && missingPartOf(next, folder);
    if (ofNext) return errorAtPath(['programs', program.name, 'upgrade', ofNext.key], ofNext.message, ofNext.remedy);
    const refusal = isUntrusted && refusalOfProgram(program, folder);
    return refusal ? errorAtPath(['programs', program.name], refusal.message, refusal.remedy) : [];
  });
}

/**
 * Returns a copy with different scenario data and these `--set` values, or undefined if that is not a valid scenario.
 */
export function prepareWith(
  prepared: PreparedScenario,
  data: PreparedScenario['data'],
  set: readonly string[] = [],
): PreparedScenario | undefined {
  const { file, scenarioFile, mergeBase, folder, mutant, handlerMs } = prepared;
  const input = { file, scenarioFile, mergeBase, folder, text: { data }, set, mutant, isUntrusted: true };
  const changed = prepare(input, prepared.chosen, () => defined(prepared.services, 'the compose file'));
  return 'errors' in changed ? undefined : { ...changed, ...(handlerMs !== undefined && { handlerMs }) };
}

/**
 * Returns the scenario to run for a schedule. A scenario with `chaos` is replaced by the random scenario for the
 * schedule's seed, and any other scenario is returned unchanged. A mutant gets the same scenario as its protocol.
 *
 * @throws SetupError if the scenario does not fit its protocol.
 */
export function scenarioForSchedule(
  prepared: PreparedScenario,
  schedule: Schedule,
  onProgress?: RunOptions['onProgress'],
  onNotice?: RunOptions['onNotice'],
): PreparedScenario {
  const { scenario } = prepared;
  if (scenario.chaos === undefined) return prepared;
  const profile = scenario.programs && profileOf(prepared, { onProgress, onNotice });
  return withGenerated(prepared, chaosOf(prepared, onProgress).randomRun(seedOf(schedule) ?? scenario.seed, profile));
}

/** The shortened time limit for one call into the code under test. Every run with an infinite loop takes this long. */
const handlerMs = 400;

/** Shortens the time limit for handlers, to speed up the many repetitions of a run in which a handler never returns. */
export function withShortTimeLimit(prepared: PreparedScenario): PreparedScenario {
  return { ...prepared, handlerMs };
}

export function runOptionsOf(given: PreparedScenario, schedule: Schedule): RunOptions {
  const prepared = scenarioForSchedule(given, schedule);
  const { scenario: original, system, mutant, handlerMs = Number.POSITIVE_INFINITY } = prepared;
  const { limits } = original;
  const isShorter = handlerMs < limits.handlerMs;
  const scenario = isShorter ? { ...original, limits: { ...limits, handlerMs } } : original;
  return { scenario, system, mutant, schedule };
}

function unknownProtocolError(protocolSpecifier: string, origin: string): ScenarioError {
  const names = [...registry.keys()];
  const file = ['ts', 'mts', 'js', 'mjs']
    .map((extension) => `${protocolSpecifier}.${extension}`)
    .find((each) => existsSync(each));
  const nearest = file === undefined ? didYouMean(protocolSpecifier, names) : `; did you mean the file "./${file}"?`;
  return errorAt(
    { file: origin, line: 0, column: 0 },
    `there is no protocol "${protocolSpecifier}"${nearest}`,
    `protocols are ${names.join(', ')}, or a file: ./my-protocol.ts`,
  );
}

/**
 * Stands in for a protocol whose module threw after calling a banned API. It has no nodes, and the run reports the
 * call.
 */
function placeholderProtocol(file: string): Protocol {
  const name = basename(file, extname(file))
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, '-');
  return { name, summary: 'threw while it was loaded', layout: () => [] };
}

function unknownMutantErrors(
  name: string,
  { name: protocol, mutants = {} }: SystemUnderTest,
): readonly ScenarioError[] {
  if (Object.hasOwn(mutants, name)) return [];
  const location = { file: '--mutant', line: 0, column: 0 };
  const known = Object.keys(mutants).sort();
  if (known.length === 0) return [errorAt(location, `${protocol} has no mutants`)];
  const message = `${protocol} has no mutant "${name}"${didYouMean(name, known)}`;
  return [errorAt(location, message, `mutants are ${known.join(', ')}`)];
}

/**
 * Converts a `SetupError` to an error with a source position: in the scenario file if it has a key `path`, or else in
 * the protocol's code.
 */
export function asScenarioError(error: SetupError, source: ErrorSource): ScenarioError {
  const { screenshot } = error;
  return { ...locateError(error, source), ...(screenshot && { screenshot }) };
}

type ErrorSource = Pick<PreparedScenario, 'errorAt' | 'file' | 'protocolSpecifier'>;

function locateError(
  { path, where, message }: SetupError,
  { errorAt: errorAtPath, file, protocolSpecifier }: ErrorSource,
): ScenarioError {
  if (path.length > 0) return errorAtPath(path, message);
  if (where === undefined) return errorAt({ file: protocolSpecifier ?? file, line: 0, column: 0 }, message);
  const [, sourceFile = where, line = 0, column = 0] = /^(.+):(\d+):(\d+)$/.exec(where) ?? [];
  return errorAt({ file: sourceFile, line: Number(line), column: Number(column) }, message.replace(` (${where})`, ''));
}

export interface ExtraRunOptions extends Pick<RunOptions, 'tracer' | 'onProgress' | 'onNotice' | 'onMilestone'> {
  /** Keeps the trace even for a system whose runs do not keep one by default. */
  readonly keepsTrace?: boolean | undefined;
}

export interface ExecutedRun extends FinishedRun {
  /** The scenario that was run. If the user's scenario has the key `chaos`, this is the generated scenario. */
  readonly prepared: PreparedScenario;
  /** The result without explanations. `withExplanations` adds them. */
  readonly result: RunResult;
  /** Builds the timeline of a finding or an allowed exit. May repeat the whole run, so a search does not call this. */
  explain(finding: Finding): FailureReport;
  /**
   * Measures the system profile. Valid only for the test plan's first run, which must have kept its trace. Undefined if
   * the measurement was cut off, because the plan must not depend on the machine.
   */
  profile(): Profile | undefined;
}

/**
 * Returns run options for the same programs and rooms on a fault-free network, with the faults and workload of
 * `script`.
 */
function controlOptionsOf(prepared: PreparedScenario, script: PreparedScenario['data']): RunOptions | undefined {
  const { compose, programs, topology, guarantees, 'start-date': date } = prepared.data;
  const control = prepareWith(prepared, { compose, programs, topology, guarantees, 'start-date': date, ...script });
  return control && runOptionsOf(control, scheduleOfSeed(control.scenario.seed));
}

function notesOf({ ignored, system, isGenerated }: PreparedScenario, { details }: FinishedRun): readonly string[] {
  // Report phases that timed out only for hand-written scenarios. A generated test gives a phase a timeout only where
  // timing out is acceptable.
  const ofPhases = isGenerated ? [] : details.patienceNotes;
  const ofTraffic = details.traffic === undefined ? [] : frequentTrafficLines(details.traffic);
  return [...ignored.map((name) => `${system.name} ignores ${name}`), ...ofPhases, ...ofTraffic];
}

/** Runs the scenario once, with the random decisions that `schedule` gives. */
export function executePrepared(given: PreparedScenario, schedule: Schedule, extra: ExtraRunOptions = {}): ExecutedRun {
  const { keepsTrace, tracer, onProgress, onNotice, onMilestone } = extra;
  // Generating a scenario takes a profiling run, which may be long.
  const prepared = scenarioForSchedule(given, schedule, onProgress, onNotice);
  const options = { ...runOptionsOf(prepared, schedule), onProgress };
  const startedMs = performance.now();
  const finished = runWithDetails(
    { ...options, onNotice, onMilestone, mayBeCutOff: true },
    { tracer, keepsTrace, checkpoints: { every: 1 }, rejectsMisuse: true },
  );
  const { result, details } = finished;
  const { cutOffEvent } = details;
  // Check for mistakes in the user's browser steps. Generated scenarios skip this, because the test plan begins with a
  // test without faults, which would show them.
  if (!prepared.isGenerated) unlessAborted(() => rejectBrokenSteps(options, details));
  if (result.verdict !== 'passed')
    rejectBrokenOpen(prepared.system, details, (script) => controlOptionsOf(prepared, script));
  const wallMs = performance.now() - startedMs;
  return {
    ...finished,
    prepared,
    result: {
      ...result,
      generatedScenario: prepared.isGenerated ? prepared.data : null,
      notes: notesOf(prepared, finished),
      warnings: [...result.warnings, ...(prepared.services?.warnings ?? [])],
      wallMs,
    },
    profile: () => (cutOffEvent === undefined ? unlessAborted(() => completeProfile(details, options)) : undefined),
    explain(finding) {
      // If the deadline passes during the repetition, the finding stays, and loses only what that run would record.
      const { trace } = unlessAborted(() => withDescribingTrace(options, details, finding.event)) ?? details;
      const explained = withExplanations(finished).result;
      return trace === undefined ? failureReportOf(explained, finding) : explainFinding(trace, explained, finding);
    },
  };
}

/** The result of a schedule, with explanations, and with the timeline of one finding if it has any. */
export function runPrepared(
  given: PreparedScenario,
  schedule: Schedule,
  extra: ExtraRunOptions = {},
): RunResult & RunReport {
  const { result, explain } = withExplanations(executePrepared(given, schedule, extra));
  const finding = findingToShow(result);
  return finding === undefined
    ? { ...result, finding, timeline: [], shortTimeline: [] }
    : { ...result, ...explain(finding) };
}
