/**
 * Checks that a scenario runs either programs or a protocol, and uses only the keys that apply to its choice. Also
 * checks that every program that it refers to exists.
 */

import { errorAt, type ScenarioError } from './errors.ts';
import { wordOf } from './faults/print.ts';
import { targetsOf, triggerEventsOf } from './rule-targets.ts';
import { fileSchema } from './schema.ts';
import { type Path, readSource, SourceDocument } from './source.ts';
import type { Source } from './stated.ts';
import type { ProgramPlan, Target, UncheckedScenario } from './types.ts';
import { joinShortened } from './values/fields.ts';
import { restrictedKeys } from './values/system-kind.ts';
import type { EventPattern } from './values/targets.ts';
import type { Issue } from './values/units.ts';
import { didYouMean, nearest } from './values/wording.ts';

/** For a scenario that is not loaded yet, and may be invalid. */
export function hasPrograms({ file, text }: { readonly file: string; readonly text: string }): boolean {
  const source = readSource(text, file);
  return source instanceof SourceDocument && (source.has(['programs']) || source.has(['compose']));
}

/** A scenario needs programs or a protocol. */
export function checkProgramsOrProtocol(source: Source): readonly ScenarioError[] {
  const keys: readonly string[] = fileSchema.keyof().options;
  const given = source.keysAt([]);
  const alternatives = ['programs', 'protocol'];
  if (alternatives.some((key) => given.includes(key))) return [];
  // A misspelling of either key is already reported as an unknown key, so do not report the key as missing too.
  if (given.some((key) => !keys.includes(key) && alternatives.includes(nearest(key, keys) ?? ''))) return [];
  const remedy = 'use `programs` to run your services unchanged, or `protocol` for code written against the tutti API';
  return [errorAt(source.locationAt(0), '"programs" or "protocol" is missing', remedy)];
}

/** Rejects protocol-only keys in a scenario with programs, and vice versa. */
export function checkKeysOfSystem(source: Source): readonly ScenarioError[] {
  if (!source.has(['programs']) && !source.has(['protocol'])) return [];
  const own = source.has(['programs']) ? 'programs' : 'protocols';
  return restrictedKeys(fileSchema, source.data)
    .filter(({ system }) => system !== own)
    .map(({ path, remedy }) =>
      errorAt(source.locationOfKey(path), `\`${path.at(-1)}\` has no effect on ${own}`, remedy),
    );
}

type Programs = readonly ProgramPlan[];

export function checkPrograms(
  { programs, topology, network, faults, operations }: UncheckedScenario,
  source: Source,
): readonly ScenarioError[] {
  if (programs === undefined) return [];
  const errors = programs.flatMap((program) => [
    ...checkAfter(program, programs, source),
    ...checkVolumesFrom(program, programs, source),
  ]);
  const addError = (path: Path, message: string, remedy?: string) =>
    errors.push(errorAt(source.locationOf(path), message, remedy));
  const clients = programs.reduce((sum, program) => sum + program.clients.length, 0);
  if (topology !== undefined && topology.clients > clients) {
    const message = `expected at most ${clients} clients, found ${topology.clients}`;
    addError(['topology', 'clients'], message, 'raise `count` or `users` of a program with role: client');
  }
  for (const [index, rule] of faults.entries()) {
    for (const [target, keyPath] of rule === undefined ? [] : targetsOf(rule)) {
      const problem = targetProblem(target, programs);
      if (problem !== undefined) addError(['faults', index, ...keyPath], problem, targetRemedy(programs));
    }
    for (const [event, keyPath] of rule === undefined ? [] : triggerEventsOf(rule)) {
      const issue = packetIssue(event, programs);
      if (issue !== undefined) addError(['faults', index, ...keyPath, event.kind], issue.problem, issue.remedy);
    }
    const issue = rule?.verb === 'upgrade' ? upgradeIssue(rule.target, programs) : undefined;
    if (issue !== undefined) addError(['faults', index, 'upgrade'], issue.problem, issue.remedy);
  }
  for (const [index, planned] of operations.entries()) {
    if (planned?.operation.kind !== 'command') continue;
    const { name } = planned.operation;
    const declared =
      programs.find((program) => hasNode(program, planned.node))?.commands.map((each) => each.name) ?? [];
    if (declared.length === 0 || declared.includes(name)) continue;
    const remedy = `the commands of ${planned.node} are ${joinShortened(declared)}`;
    addError(['operations', index, 'command'], `unknown command "${name}"${didYouMean(name, declared)}`, remedy);
  }
  for (const { name, members } of network?.regions ?? []) {
    for (const [index, member] of members.entries()) {
      const problem = targetProblem(member, programs);
      if (problem !== undefined)
        addError(['network', 'regions', name, 'nodes', index], problem, targetRemedy(programs));
    }
  }
  return errors;
}

/** A program's `after` must name other programs, and must not form a cycle. Only a client can wait for a client. */
function checkAfter({ name, role, after }: ProgramPlan, programs: Programs, source: Source): ScenarioError[] {
  const allowed = programs.filter((other) => role === 'client' || other.role === 'server');
  const names = allowed.map((program) => program.name);
  return after.flatMap(({ name: other, condition }, index) => {
    const path = ['programs', name, 'after'];
    const location = source.locationOf([...path, source.keysAt(path).includes(other) ? other : index]);
    const awaited = allowed.find((program) => program.name === other);
    if (awaited === undefined) {
      const problem = `there is no ${role === 'client' ? 'program' : 'server'} "${other}"${didYouMean(other, names)}`;
      return errorAt(location, problem, `a ${role} can wait for ${joinShortened(names)}`);
    }
    if (awaited.role === 'client' && condition === 'completed')
      return errorAt(location, `the client ${other} never completes`, 'write `ready`, which waits for its logins');
    const chain = dependencyPath(other, name, programs, new Set());
    // Report each dependency cycle only once, at the program whose name sorts first.
    if (chain === undefined || chain.some((member) => member < name)) return [];
    return errorAt(location, `${name} can never start: ${[name, ...chain].join(' after ')}`, 'remove one `after`');
  });
}

function checkVolumesFrom(program: ProgramPlan, programs: Programs, source: Source): ScenarioError[] {
  const others = programs.filter((other) => other !== program).map(({ name }) => name);
  return program['volumes-from'].flatMap((entry, index) => {
    const name = entry.replace(/:ro$/, '');
    if (others.includes(name)) return [];
    const location = source.locationOf(['programs', program.name, 'volumes-from', index]);
    return errorAt(
      location,
      `there is no other program "${name}"${didYouMean(name, others)}`,
      'write PROGRAM or PROGRAM:ro',
    );
  });
}

/**
 * Returns the chain of `after` dependencies that leads from `from` to `to`, including both, or undefined if there is
 * none.
 */
function dependencyPath(from: string, to: string, programs: Programs, seen: Set<string>): string[] | undefined {
  if (from === to) return [to];
  if (seen.has(from)) return undefined;
  seen.add(from);
  for (const next of programs.find(({ name }) => name === from)?.after ?? []) {
    const chain = dependencyPath(next.name, to, programs, seen);
    if (chain !== undefined) return [from, ...chain];
  }
  return undefined;
}

const packetKinds = ['data', 'syn', 'syn-ack', 'ack', 'probe', 'fin', 'rst', 'udp', 'port-unreachable'] as const;

export type ProgramPacketKind = (typeof packetKinds)[number];

/** `sent` and `received` take a kind of packet, while the disk events, such as `wrote`, take a program. */
function packetIssue(event: EventPattern, programs: Programs): Issue | undefined {
  if (!('packet' in event) || packetKinds.some((kind) => kind === event.packet)) return undefined;
  const { kind, packet } = event;
  if (validTargetWords(programs).includes(packet) || programs.some((program) => hasNode(program, packet))) {
    const remedy = `write { ${kind}: data, ${kind === 'sent' ? 'from' : 'to'}: ${packet} }`;
    return { problem: `\`${kind}\` takes a kind of packet, but "${packet}" names a program`, remedy };
  }
  return {
    problem: `programs have no packet "${packet}"${didYouMean(packet, packetKinds)}`,
    remedy: `their packets are ${joinShortened(packetKinds)}`,
  };
}

function upgradeIssue(target: Target, programs: Programs): Issue | undefined {
  if (!('names' in target))
    return { problem: 'upgrade takes a program or its instances', remedy: 'name a program that has an `upgrade` key' };
  const isHit = (program: ProgramPlan) => target.names.some((each) => each === program.name || hasNode(program, each));
  const name = programs.find((program) => isHit(program) && program.upgrade === undefined)?.name;
  if (name === undefined) return undefined;
  const remedy = `add programs.${name}.upgrade with its run, exec, image, args or env; to restart the same version, use a deploy fault`;
  return { problem: `${name} has no next version`, remedy };
}

/**
 * Returns an error message if a fault's target names an unknown program, or a role that only protocols have (leader,
 * replica, gateway).
 */
function targetProblem(target: Target, programs: Programs): string | undefined {
  if (target.kind === 'named') {
    const unknown = target.names.find((name) => !programs.some((each) => name === each.name || hasNode(each, name)));
    return unknown && `there is no program "${unknown}"${didYouMean(unknown, validTargetWords(programs))}`;
  }
  const isRole = target.kind === 'one' || target.kind === 'all';
  if (target.kind === 'it' || target.kind === 'instance') return undefined;
  if (isRole && target.role !== 'replica' && target.role !== 'gateway') return undefined;
  return `programs have no ${target.kind === 'gateway-of' ? 'gateways' : (wordOf(target) ?? `${target.kind} of a shard`)}`;
}

function hasNode({ nodes, clients }: ProgramPlan, name: string): boolean {
  return nodes.includes(name) || clients.includes(name);
}

const roleWords = ['server', 'servers', 'client', 'clients', 'node', 'nodes'];

function validTargetWords(programs: Programs): readonly string[] {
  const names = programs.flatMap(({ name, nodes }) => [name, ...nodes]);
  return [...new Set([...names, ...roleWords])];
}

function targetRemedy(programs: Programs): string {
  return `a fault hits ${joinShortened(validTargetWords(programs))}`;
}
