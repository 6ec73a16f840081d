/**
 * Updates a failure after a program was renamed. The scenario, the schedule and the findings' keys are
 * all updated, because a stale name would drop a fault or a finding, and the rename would then look like a fix.
 */

import { basename } from 'node:path';
import { kindOf, readText } from '../../base/files/read.ts';
import { itemAt } from '../../base/lists.ts';
import { type FindingKey, isSameKey } from '../../contract/finding-key.ts';
import { ruleIdsOf } from '../../run/nemesis/nemesis.ts';
import type { ProgramPlan } from '../../scenario/index.ts';
import { lineOfKnown } from '../../scenario/known.ts';
import { matchPrograms, type ProgramPair, renameInScript, renamesOf } from '../../scenario/renames.ts';
import { sections } from '../../scenario/schema.ts';
import { isMapping } from '../../scenario/values/fields.ts';
import { type Decision, type FaultId, type RuleId, ruleName, type Schedule } from '../../simulator/random/index.ts';
import { readCompose } from '../load/compose.ts';
import { isTrustedPath } from '../load/trust.ts';
import { type Failure, type FailureAsFound, serviceCountsOf } from './failure.ts';

type Data = Failure['scenario'];

/** How the programs of a scenario file, including its compose services, have changed since a failure was recorded. */
interface ProgramChanges {
  readonly renamed: ReadonlyMap<string, string>;
  readonly removed: readonly string[];
  /** The current compose services. */
  readonly services: Failure['services'];
}

/** `current` is the content of the scenario file in `folder`. If its programs are invalid, there are no changes. */
export function programChangesOf(
  base: Data,
  baseServices: Failure['services'],
  current: Data,
  folder: string,
): ProgramChanges {
  const services = servicesOf(current, folder);
  const now = programsOf(current, services);
  const before = now.length === 0 ? [] : programsOf(base, baseServices);
  const pairs = matchPrograms(before, now);
  const removed = before.filter((program) => !pairs.some(([from]) => from === program)).map(({ name }) => name);
  return { renamed: renamesOf(pairs).programs, removed, services };
}

/** Renames and removes entries of `programs`, so that a value from `--set` follows its program. */
export function withProgramNames(data: Data, { renamed, removed }: ProgramChanges): Data {
  if (!isMapping(data.programs)) return data;
  const entries = Object.entries(data.programs)
    .filter(([name]) => !removed.includes(name))
    .map(([name, program]) => [renamed.get(name) ?? name, program]);
  return { ...data, programs: Object.fromEntries(entries) };
}

/** Applies `edit` to the failure's scenarios, and updates all references to their programs and nodes. */
export function withCurrentNames(
  failure: Failure,
  { services }: ProgramChanges,
  edit: (scenario: Data) => Data,
): Failure {
  const update = <Run extends FailureAsFound>(run: Run): Run => {
    const scenario = edit(run.scenario);
    const before = programsOf(run.scenario, failure.services);
    return renameInRun({ ...run, scenario }, before, programsOf(scenario, services));
  };
  const { found } = failure;
  return {
    ...update(failure),
    ...(services && { services }),
    ...(found && { found: update(found) }),
  };
}

function servicesOf(data: Data, folder: string): Failure['services'] {
  const compose = sections.compose.safeParse(data.compose).data;
  if (!compose?.length) return undefined;
  const translation = readCompose({ compose, counts: new Map() }, folder);
  return 'problem' in translation ? undefined : serviceCountsOf(translation);
}

/** Returns no programs if the data is invalid. Only node names matter here, so compose services get a dummy image. */
function programsOf(data: Data, services: Failure['services'] = {}): readonly ProgramPlan[] {
  const programs = { ...mappingOf(data.programs) };
  for (const [name, count] of Object.entries(data.compose === undefined ? {} : services))
    programs[name] = { image: name, count, ...mappingOf(programs[name]) };
  return sections.programs.safeParse(programs).data ?? [];
}

function mappingOf(value: unknown): Data {
  return isMapping(value) ? { ...value } : {};
}

function currentKeyOf(key: FindingKey, pairs: readonly ProgramPair[]): FindingKey {
  const [, now] = pairs.find(([{ name }]) => name === key.program) ?? [];
  return now === undefined ? key : { ...key, program: now.name };
}

function renameInRun<Run extends FailureAsFound>(
  run: Run,
  before: readonly ProgramPlan[],
  now: readonly ProgramPlan[],
): Run {
  const { violation, otherKeys, injectedRules } = run;
  const pairs = matchPrograms(before, now);
  const { nodes } = renamesOf(pairs);
  const renameKey = (key: FindingKey) => currentKeyOf(key, pairs);
  const scenario = renameInScript(run.scenario, pairs);
  const idsOf = ({ faults }: Data) => ruleIdsOf(sections.faults.safeParse(faults).data ?? []);
  const oldIds = idsOf(run.scenario);
  const rules = new Map(idsOf(scenario).map((id, index) => [ruleName(itemAt(oldIds, index)), id]));
  const renameLabel = (label: string) => {
    const rule = rules.get(label);
    return rule === undefined ? label : ruleName(rule);
  };
  return {
    ...run,
    scenario,
    schedule: renameInSchedule(run.schedule, { nodes, nodeIds: newNodeIds(before, now, nodes), rules }),
    violation: { ...violation, key: renameKey(violation.key) },
    ...(otherKeys && { otherKeys: otherKeys.map(renameKey) }),
    ...(injectedRules && { injectedRules: injectedRules.map(renameLabel) }),
  };
}

/**
 * Node ids are assigned to servers first and then to clients, each in name order. So renaming one program can change
 * the ids of other nodes.
 */
function newNodeIds(before: readonly ProgramPlan[], now: readonly ProgramPlan[], renames: ReadonlyMap<string, string>) {
  const nodesOf = (programs: readonly ProgramPlan[]) =>
    ['server', 'client'].flatMap((role) => programs.flatMap((each) => (each.role === role ? each.nodes : [])));
  const ids = new Map<string, string>();
  const newNodes = nodesOf(now);
  for (const [oldIndex, name] of nodesOf(before).entries()) {
    const index = newNodes.indexOf(renames.get(name) ?? name);
    if (index >= 0) ids.set(`${oldIndex + 1}`, `${index + 1}`);
  }
  return ids;
}

/** The name of a TCP connection, such as `3.1`, begins with the id of the node that has opened it. */
const nodeIdOfConnection = /\b\d+(?=\.\d+$)/;

/** Matches the node names in an event name such as `web receives data from c1 #7`. */
const nodesOfEvent = /^\S+|(?<= (?:from|to|with) )\S+/g;

interface NewNames {
  readonly nodes: ReadonlyMap<string, string>;
  readonly nodeIds: ReadonlyMap<string, string>;
  /** Maps the old name of each fault rule to its new id. */
  readonly rules: ReadonlyMap<string, RuleId>;
}

function renameInSchedule(schedule: Schedule, { nodes, nodeIds, rules }: NewNames): Schedule {
  const renameConnection = (name: string) => name.replace(nodeIdOfConnection, (id) => nodeIds.get(id) ?? id);
  const renameNode = (name: string) => nodes.get(name) ?? name;
  const renameFault = (fault: FaultId) => ({ ...(rules.get(ruleName(fault)) ?? fault), nth: fault.nth });
  const renameDecision = (decision: Decision): Decision => {
    if ('fault' in decision) return { ...decision, fault: renameFault(decision.fault) };
    if (decision.about === 'packet') {
      const { from, to, key } = decision;
      return { ...decision, from: renameNode(from), to: renameNode(to), ...(key && { key: renameConnection(key) }) };
    }
    if ('incarnation' in decision) {
      // A TCP timer's name ends with the name of its connection, so it must be renamed too.
      const renamed = { ...decision, node: renameNode(decision.node), name: renameConnection(decision.name) };
      return decision.connection ? { ...renamed, connection: renameConnection(decision.connection) } : renamed;
    }
    return 'node' in decision ? { ...decision, node: renameNode(decision.node) } : decision;
  };
  const overrides = schedule.overrides.map(({ decision, value }) => ({
    decision: renameDecision(decision),
    value: typeof value === 'string' ? renameNode(value) : value,
  }));
  const operations = schedule.operations?.map((each) => ({ ...each, node: renameNode(each.node) }));
  const faults = schedule.faults?.map(({ fault, when }) => ({
    fault: renameFault(fault),
    when: 'after' in when ? { ...when, after: when.after.replace(nodesOfEvent, renameNode) } : when,
  }));
  return { ...schedule, overrides, ...(operations && { operations }), ...(faults && { faults }) };
}

/** The entries of `files` that may contain the function that threw the recorded error. */
export function filesOfError({ files = {}, violation }: Failure): readonly (readonly [path: string, hash: string])[] {
  return Object.entries(files).filter(([path]) => basename(path) === violation.file);
}

/**
 * If the function or file that threw the recorded error no longer exists, the same error in another place may be the
 * same bug after a refactoring. This removes such errors from the scenario's `known` list, because `known` must never
 * hide the bug that a failure tests. `paths` are the absolute paths of `filesOfError`.
 */
export function withoutKnownSuccessors(current: Data, key: FindingKey, paths: readonly string[]): Data {
  const name = key.function?.split(/[. ]/).at(-1);
  const hasFunction = (path: string) =>
    name === undefined ||
    readText(path)
      .split(/[^\w$#]+/)
      .includes(name);
  const isInPlace = paths.some((path) => isTrustedPath(path) && kindOf(path) === 'file' && hasFunction(path));
  if (paths.length === 0 || isInPlace || current.known === undefined) return current;
  const maySucceed = (other: FindingKey) => isSameKey(key, { ...other, function: key.function });
  const others = sections.known.parse(current.known).filter((known) => !maySucceed(known.key));
  return { ...current, known: others.map(lineOfKnown) };
}
