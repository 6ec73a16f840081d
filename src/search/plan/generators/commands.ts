/** The commands that an operator may give to a node, with values for their arguments. */
import { itemAt } from '../../../base/lists.ts';
import type { CommandArgument, CommandSpec } from '../../../contract/index.ts';
import type { CommandArguments } from '../script.ts';
import type { Context } from './define.ts';
import type { System } from './system.ts';

/**
 * Returns the operator commands that tests may send to a program. For a protocol, these are only the commands declared
 * as objects, except follow-up commands (`followedBy`), which are never sent alone.
 */
export function commandsOf(program: string | undefined, system: System): readonly CommandSpec[] {
  const { programs } = system.scenario;
  if (programs !== undefined)
    return programs.find(({ name }) => name === program)?.commands.map(({ name }) => ({ name })) ?? [];
  const specs = specsOf(program, system);
  return specs.filter(({ name }) => specs.every(({ followedBy }) => followedBy !== name));
}

function specsOf(program: string | undefined, { declared }: System): readonly CommandSpec[] {
  return (declared.commands?.[program ?? ''] ?? []).filter((spec) => typeof spec !== 'string');
}

/**
 * Adds an operator command, and its follow-up command if it has one, to the test script. `round` counts from 0 and
 * selects the argument values. For example, an even round names the last shard and an odd round the first, so each
 * round undoes the previous one.
 */
export function giveCommand({ script, parameters, system }: Context, node: string, spec: CommandSpec, round: number) {
  const request = ({ name, arguments: kinds }: CommandSpec) => {
    const entries = Object.entries(kinds ?? {}).map(([key, kind]) => [key, argumentOf(kind, node, round, system)]);
    const values: CommandArguments = Object.fromEntries(entries);
    script.request({ kind: 'command', node, name, ...(kinds && { arguments: values }) });
  };
  request(spec);
  const next = specsOf(system.node(node)?.program, system).find(({ name }) => name === spec.followedBy);
  if (next !== undefined) script.later(parameters.outageUs / 2, () => request(next));
}

function argumentOf(kind: CommandArgument, node: string, round: number, system: System): CommandArguments[string] {
  const { topology } = system.scenario;
  const replicas = system.node(node)?.isPeer ? system.peers.length : topology.replicas;
  const room = itemAt(system.rooms, 0);
  if (typeof kind === 'function') return kind(room);
  switch (kind) {
    case 'room':
      return room;
    case 'shard':
      return round % 2 === 0 ? topology.shards : 1;
    case 'replicas':
      return round % 2 === 0 ? `${replicas}` : Array.from({ length: replicas }, (_, index) => index + 1).join(' ');
    default:
      return itemAt(kind, round % kind.length);
  }
}
