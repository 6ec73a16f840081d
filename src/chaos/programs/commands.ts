/**
 * Places the commands of operators near the drawn faults. A command starts rare work, such as a compaction, and a fault
 * interrupts that work, or exposes the state that it has left.
 */
import { formatDuration, type Scenario } from '../../scenario/index.ts';
import { duration, type QuantityKind, readRange, size } from '../../values/units.ts';
import type { RandomStream, ScenarioFragment } from '../random-stream.ts';

/** The work of a command takes between a write and several timeouts. */
const minGapUs = 200;
const maxGapUs = 2_000_000;

/** So many messages meet the work of a command before its fault. */
const messagesPerCommand = 4;

/**
 * Mostly `leadUs` before a fault, and otherwise during it or after its end. Any time up to `endUs` if no rule says when
 * it begins.
 */
function drawCommandTime(
  random: RandomStream,
  faults: readonly ScenarioFragment[],
  endUs: number,
): { readonly atUs: number; readonly leadUs: number } {
  const timed = faults.filter((rule) => (rule.at ?? rule.from) !== undefined);
  if (timed.length === 0) return { atUs: random.integer(0, endUs), leadUs: 0 };
  const rule = random.oneOf(timed);
  const startUs = maxOf(duration, rule.at ?? rule.from);
  const gapUs = random.logUniform(minGapUs, maxGapUs);
  const wantedUs = random.weighted([
    [4, startUs - gapUs],
    [1, startUs + gapUs],
    [1, startUs + maxOf(duration, rule.for ?? rule.restart) + gapUs],
  ]);
  const atUs = Math.max(0, Math.min(wantedUs, endUs));
  return { atUs, leadUs: Math.max(0, Math.min(startUs, endUs) - atUs) };
}

/** The entries of `operations:` for the commands that programs declare. Each seed leaves out some (swarm testing). */
export function drawProgramCommands(
  random: RandomStream,
  { programs = [], topology, limits }: Scenario,
  drawn: ScenarioFragment,
): readonly ScenarioFragment[] {
  const { faults = [], operations = [] } = drawn as Record<string, readonly ScenarioFragment[]>;
  const lastUs = Math.max(0, ...[...faults, ...operations].map(({ at, from }) => maxOf(duration, at ?? from)));
  const endUs = Math.max(lastUs, Math.min(lastUs + maxGapUs, Math.floor(limits.virtualUs / 2)));
  const clients = programs.flatMap(({ role, nodes }) => (role === 'client' ? nodes : []));
  const absentClients = clients.slice(topology.clients);
  const message = smallestMessageOf(operations);
  return programs.flatMap((program) => {
    const nodes = program.nodes.filter((node) => !absentClients.includes(node));
    return program.commands.flatMap(({ name }) => {
      const own = random.fork(`${program.name} ${name}`);
      const count = nodes.length > 0 && own.chance(75) ? own.logUniform(1, 3 * Math.max(1, faults.length)) : 0;
      return Array.from({ length: count }, () => drawCommandTime(own, faults, endUs)).flatMap(({ atUs, leadUs }) => {
        const at = formatDuration(atUs);
        const every = formatDuration(Math.floor(leadUs / messagesPerCommand));
        const messages = message && leadUs > 0 ? [{ ...message, at, count: messagesPerCommand, every }] : [];
        return [{ at, node: own.oneOf(nodes), command: name }, ...messages];
      });
    });
  });
}

/** A drawn broadcast of a client that never leaves its room. */
function smallestMessageOf(operations: readonly ScenarioFragment[]): ScenarioFragment | undefined {
  const leavers = operations.flatMap(({ leave, client }) => (leave === undefined ? [] : [client]));
  return operations
    .filter(({ broadcast, client }) => broadcast !== undefined && !leavers.includes(client))
    .sort((one, other) => maxOf(size, one.size) - maxOf(size, other.size))[0];
}

/** The end of a range such as `20ms..60ms`. 0 for an absent key. */
function maxOf(kind: QuantityKind, value: unknown): number {
  const range = readRange(kind, value);
  return 'value' in range ? range.value.max : 0;
}
