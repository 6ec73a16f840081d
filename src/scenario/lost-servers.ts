/**
 * Parses `model.lost` for programs: the servers that may be lost permanently, and how many such losses the system
 * claims to survive.
 */

import type { z } from 'zod';
import type { Model } from '../contract/index.ts';
import { errorAt, type ScenarioError } from './errors.ts';
import { nodesOfProgram, type ProgramPlan } from './programs.ts';
import type { Path } from './source.ts';
import type { Source } from './stated.ts';
import { count, joinShortened, list, mapping, oneOf, text } from './values/fields.ts';
import type { Issue } from './values/units.ts';
import { didYouMean } from './values/wording.ts';

/** Up to `count` of the `nodes` may be lost. Invariant: 0 < count < nodes.length. */
export interface LossLimit {
  readonly count: number;
  readonly nodes: readonly string[];
}

const limitSchema = mapping({
  count: count(1, Number.MAX_SAFE_INTEGER).prefault(1).describe('How many of them may be lost.'),
  of: list('servers', text()).describe('Server programs, or their instances.'),
});

type StatedLimit = z.output<typeof limitSchema>;

const oneLimit = limitSchema.transform((limit) => [limit]);
const limits = list('mappings with count and of', limitSchema);

export const lossLimitsSchema = oneOf<readonly StatedLimit[]>([oneLimit, limits], (value) =>
  Array.isArray(value) ? limits : oneLimit,
);

export function resolveLossLimit({ count, of }: StatedLimit, programs: readonly ProgramPlan[]): LossLimit {
  return { count, nodes: [...new Set(of.flatMap((name) => nodesOfProgram(name, programs)))] };
}

const lostPath = ['model', 'lost'];

const needsNames: Issue = {
  problem: 'for programs, `lost` must name the servers that can replace each other',
  remedy: 'write `lost: { count: 1, of: [primary, standby] }`',
};

export const needsCount: Issue = {
  problem: 'for a protocol, `lost` counts the replicas of each shard',
  remedy: 'write `lost: 1` or `lost: minority`',
};

export function checkLossLimits(
  stated: Model['lost'] | readonly StatedLimit[] | undefined,
  programs: readonly ProgramPlan[] | undefined,
  source: Source,
): readonly ScenarioError[] {
  if (stated === undefined || stated === 0) return [];
  const errorOf = (path: Path, { problem, remedy }: Issue) => errorAt(source.locationOf(path), problem, remedy);
  const hasPrograms = source.has(['programs']);
  if (typeof stated !== 'object') return hasPrograms ? [errorOf(lostPath, needsNames)] : [];
  if (programs === undefined) return hasPrograms ? [] : [errorOf(lostPath, needsCount)];
  return stated.flatMap((limit, index) => {
    const path = source.has([...lostPath, 'of']) ? lostPath : [...lostPath, index];
    const errors = limit.of.flatMap((name, nth) => {
      const issue = nameIssue(name, programs);
      return issue === undefined ? [] : errorOf([...path, 'of', nth], issue);
    });
    const { count, nodes } = resolveLossLimit(limit, programs);
    if (errors.length > 0 || count < nodes.length) return errors;
    const problem = `no server is left after losing ${count} of ${nodes.length}`;
    return errorOf([...path, 'count'], { problem, remedy: 'lower count, or add the servers that take over to `of`' });
  });
}

function nameIssue(name: string, programs: readonly ProgramPlan[]): Issue | undefined {
  const namesOf = (program: ProgramPlan) => [...new Set([program.name, ...program.nodes])];
  const program = programs.find((each) => namesOf(each).includes(name));
  const servers = programs.filter(({ role }) => role === 'server').flatMap(namesOf);
  const remedy = `the servers are ${joinShortened(servers)}`;
  if (program === undefined) return { problem: `there is no server "${name}"${didYouMean(name, servers)}`, remedy };
  if (program.role === 'client') return { problem: `${name} is a client, and only servers may be lost`, remedy };
  if (!program.isReliable) return undefined;
  return {
    problem: `${name} is reliable, so it is never lost`,
    remedy: 'remove the server from `lost`, or remove its `reliable` key',
  };
}
