/**
 * Node faults: crash, power loss, pause and wipe. The end of a fault does nothing to a node that has restarted in the
 * meantime.
 */

import { neverFails } from '../../../contract/groups.ts';
import { unsyncedLosses } from '../../../simulator/index.ts';
import { keyword, oneOf, quantityRange } from '../../values/fields.ts';
import { onlyFor } from '../../values/system-kind.ts';
import type { Target } from '../../values/targets.ts';
import { duration, type Range } from '../../values/units.ts';
import { type FaultTarget, isRunning } from '../control.ts';
import { perNode } from '../decisions.ts';
import { defineFault, durationKey, type InjectionContext } from '../define.ts';

export const nodeFaults = [
  defineFault({
    verb: 'crash',
    summary: 'The process is killed. All data that it wrote is kept, synced or not.',
    category: 'node',
    chaosClass: 'crashes',
    isFailure: true,
    scenario: 'leader-crash',
    keys: { restart: restartKey('Time until a new process boots.') },
    decisions: ['lasts'],
    victims: victimsOfCrash,
    inject(outage, injection) {
      const nodes = victimsOfCrash(outage, injection);
      if (!injection.context.admitsFailure(nodes)) return false;
      for (const { id } of nodes) injection.context.simulator.nodeControl.crash(id);
      restartOrRetire(nodes, outage, injection);
      return nodes.length > 0;
    },
  }),

  defineFault({
    verb: 'power-loss',
    summary:
      'Nodes lose power at the same time. Their processes are killed, and any part of their unsynced data may be lost.',
    category: 'node',
    chaosClass: 'power-loss',
    isFailure: true,
    scenario: 'power-loss',
    keys: {
      restart: restartKey('Time until power returns.'),
      'file-system': onlyFor(
        'programs',
        'remove it; the disk of a protocol always keeps only what fsync guarantees',
        keyword(['ext4', 'posix']).optional().describe('posix keeps only what fsync guarantees. Default: ext4.'),
      ),
      loses: keyword(unsyncedLosses)
        .optional()
        .describe(
          'The unsynced changes that are lost: some, at random; all; data, but no names and truncations; or the tail of ' +
            "each file's last write, after its first 4 KiB block. Default: some.",
        ),
    },
    decisions: ['lasts'],
    victims: victimsOfPowerLoss,
    inject(outage, injection) {
      const { target } = outage;
      const running = victimsOfPowerLoss(outage, injection);
      if (running.length === 0 || !injection.context.admitsFailure(running)) return false;
      // If the target is a group or a list of names, also hit its nodes that are already down, because their disks lose
      // unsynced data too.
      const isGroup = target.kind === 'all' || target.kind === 'named';
      const nodes = isGroup ? injection.draw.nodes(target, ({ spec }) => !neverFails(spec)) : running;
      injection.context.simulator.nodeControl.powerLoss(
        nodes.map(({ id }) => id),
        outage['file-system'],
        outage.loses,
      );
      restartOrRetire(nodes, outage, injection);
      return true;
    },
  }),

  defineFault({
    verb: 'pause',
    summary: 'The process is paused: packets queue, timers fire late.',
    category: 'node',
    chaosClass: 'clocks',
    scenario: 'stale-routes',
    keys: { for: durationKey('100ms..1s', 'Time until the process resumes.') },
    decisions: ['lasts'],
    inject({ target, for: durationUs }, { context, draw }) {
      const { nodeControl } = context.simulator;
      const nodes = draw.nodes(target, ({ state }) => state === 'up');
      for (const { id } of nodes) nodeControl.pause(id);
      for (const node of nodes) {
        const { incarnation } = node;
        draw.endAfter(perNode('lasts', target, node), durationUs, () => {
          if (node.incarnation === incarnation) nodeControl.resume(node.id);
        });
      }
      return nodes.length > 0;
    },
  }),

  defineFault({
    verb: 'wipe',
    summary: 'A node loses its disk and never comes back. No guarantee applies to it any more.',
    category: 'node',
    chaosClass: 'power-loss',
    budget: 'lost-node',
    isFailure: true,
    scenario: 'replace',
    keys: {},
    decisions: [],
    victims: victimsOfWipe,
    inject(wipe, injection) {
      const { context } = injection;
      const nodes = victimsOfWipe(wipe, injection);
      if (!context.admitsFailure(nodes)) return false;
      for (const { id } of nodes) context.simulator.nodeControl.wipe(id);
      return nodes.length > 0;
    },
  }),
];

interface Outage {
  readonly target: Target;
  readonly restart: Range | 'never';
}

function victimsOfCrash({ target }: Outage, { draw }: InjectionContext): readonly FaultTarget[] {
  return draw.victims(target, (node) => isRunning(node) && !hasFinished(node));
}

function victimsOfPowerLoss({ target }: Outage, { draw }: InjectionContext): readonly FaultTarget[] {
  return draw.victims(target, isRunning);
}

function victimsOfWipe({ target }: Pick<Outage, 'target'>, { draw }: InjectionContext): readonly FaultTarget[] {
  return draw.victims(target, ({ retired }) => !retired);
}

/** A one-off job, such as a migration, has no process to kill once it has succeeded. */
function hasFinished({ spec: { program } }: FaultTarget): boolean {
  return program?.hasCompleted === true && !program.isRunning;
}

function restartKey(description: string) {
  const finite = quantityRange(duration);
  const never = keyword(['never']);
  return oneOf<Outage['restart']>([finite, never], (value) => (value === 'never' ? never : finite))
    .prefault('50ms..500ms')
    .describe(`${description} never: the node stays down, even after all other faults have ended.`);
}

function restartOrRetire(
  nodes: readonly FaultTarget[],
  { target, restart }: Outage,
  { context, draw }: InjectionContext,
) {
  for (const node of nodes) {
    const { nodeControl } = context.simulator;
    const { id, incarnation } = node;
    const restartIfDown = () => {
      if (node.state === 'down' && node.incarnation === incarnation) nodeControl.restart(id);
    };
    if (restart === 'never') nodeControl.retire(id);
    else draw.endAfter(perNode('lasts', target, node), restart, restartIfDown);
  }
}
