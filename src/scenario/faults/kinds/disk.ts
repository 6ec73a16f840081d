/** Faults of disks: stalls, full disks, I/O errors and bit rot. */

import { neverFails } from '../../../contract/groups.ts';
import type { NodeId } from '../../../contract/index.ts';
import { uniformBelow } from '../../../simulator/random/index.ts';
import { keyword } from '../../values/fields.ts';
import type { Target } from '../../values/targets.ts';
import type { FaultContext } from '../context.ts';
import type { FaultTarget } from '../control.ts';
import type { FaultDecisions } from '../decisions.ts';
import { defineFault, durationKey, type InjectionContext } from '../define.ts';
import type { IsEligible } from '../target-resolver.ts';

export const diskFaults = [
  defineFault({
    verb: 'disk-stall',
    summary: 'No disk operation completes until the stall ends.',
    category: 'disk',
    chaosClass: 'disk-errors',
    scenario: 'overload',
    keys: { for: durationKey('100ms..1s', 'Time until the disk continues.') },
    decisions: ['lasts'],
    inject({ verb, target, for: durationUs }, injection) {
      const { context, draw } = injection;
      const { disks, counters } = context.simulator;
      const nodes = drawDisks(target, ({ id }) => !disks.isStalled(id), injection);
      for (const node of nodes) {
        counters.count(verb);
        disks.stall(node.id);
        draw.ofNode(target, node).endAfter('lasts', durationUs, () => disks.resume(node.id));
      }
      return nodes.length > 0;
    },
  }),

  defineFault({
    verb: 'disk-full',
    summary: 'No file on a disk can grow or be created, until there is space again.',
    category: 'disk',
    chaosClass: 'disk-errors',
    isFailure: true,
    scenario: 'disk-errors',
    keys: { for: durationKey('100ms..1s', 'Time until there is space again.') },
    decisions: ['lasts'],
    needsTraffic: true,
    inject({ verb, target, for: durationUs }, injection) {
      const { context, draw } = injection;
      const { disks, counters } = context.simulator;
      const nodes = drawFailingDisks(target, (id) => !disks.isFull(id), injection);
      for (const node of nodes) {
        counters.count(verb);
        disks.setFull(node.id);
        draw.expectCount('refused-write', node.id);
        draw.ofNode(target, node).endAfter('lasts', durationUs, () => disks.clearFull(node.id));
      }
      return nodes.length > 0;
    },
  }),

  defineFault({
    verb: 'disk-fail',
    summary: 'The next sync, write or read of a disk fails, once.',
    category: 'disk',
    chaosClass: 'disk-errors',
    isFailure: true,
    scenario: 'failed-sync',
    keys: {
      operation: keyword(['sync', 'write', 'read'])
        .prefault('sync')
        .describe('The kind of operation. It fails as with disk.fail-sync, disk.fail-write or disk.fail-read.'),
      for: durationKey(
        '100ms..1s',
        'If no operation of this kind completes within this time, the fault has no effect.',
      ),
    },
    decisions: ['mode', 'lasts'],
    needsTraffic: true,
    inject({ verb, target, operation, for: durationUs }, injection) {
      const { context } = injection;
      const { disks, counters } = context.simulator;
      const nodes = drawFailingDisks(target, () => true, injection);
      for (const node of nodes) {
        const draw = injection.draw.ofNode(target, node);
        counters.count(verb);
        draw.expectCount(`failed-${operation}`, node.id);
        const cancel = disks.failNext(node.id, { operation, mode: draw.below('mode', 2) === 0 ? 1 : 2 });
        draw.endAfter('lasts', durationUs, cancel);
      }
      return nodes.length > 0;
    },
  }),

  defineFault({
    verb: 'rot',
    summary: 'Bits of one stored byte flip, in any file.',
    category: 'disk',
    chaosClass: 'disk-errors',
    budget: 'bad-copy',
    isFailure: true,
    scenario: 'rot',
    keys: {
      exempt: keyword<RotExemption>(['budget', 'last-batch', 'nothing'])
        .prefault('budget')
        .describe(
          'Data that is never corrupted. last-batch: the data of the last sync. budget: also data whose corruption would exceed model.damaged. nothing: any data may be corrupted.',
        ),
    },
    decisions: ['file', 'place', 'bits'],
    check({ verb, exempt }, { hasPrograms }) {
      if (!hasPrograms || exempt !== 'budget') return undefined;
      const problem = 'programs have no `model.damaged` that allows corruption, so nothing would rot';
      return { key: verb, problem, remedy: 'add exempt: nothing, or exempt: last-batch' };
    },
    inject({ target, exempt }, injection) {
      const { context } = injection;
      const { disks } = context.simulator;
      const nodes = drawFailingDisks(target, (id) => rottableFiles(id, exempt, context).length > 0, injection);
      const rotten = nodes.filter((node) => {
        const draw = injection.draw.ofNode(target, node);
        // List the files again, because corrupting the previous node may have used up the corruption that the fault
        // model allows.
        const file = drawFile(rottableFiles(node.id, exempt, context), draw);
        if (file === undefined) return false;
        const part = { file, excludesLastBatch: exempt !== 'nothing' };
        const offset = drawIndex('place', disks.rottableBytes(node.id, part), draw);
        const bits = draw.value('bits', 1, (word) => 1 + uniformBelow(word, 255));
        disks.rot(node.id, part, offset, bits);
        return true;
      });
      return rotten.length > 0;
    },
  }),
];

/**
 * Data that is exempt from bit rot. `last-batch`: the data of the last sync, because damage there looks like a torn
 * write. `budget`: also data whose corruption would exceed the model. `nothing`: any byte may rot.
 */
export type RotExemption = 'budget' | 'last-batch' | 'nothing';

/**
 * Chooses the nodes for a disk fault. Skips permanently stopped nodes, and nodes that have no files and are not
 * expected to store messages.
 */
function drawDisks(target: Target, isEligible: IsEligible, { context, draw }: InjectionContext) {
  const hasDisk = ({ id, spec }: FaultTarget) => storesMessages(spec) || context.simulator.disks.files(id).length > 0;
  return draw.nodes(target, (node) => !node.retired && hasDisk(node) && isEligible(node));
}

function drawFailingDisks(target: Target, isEligible: (id: NodeId) => boolean, injection: InjectionContext) {
  return drawDisks(target, ({ id, spec }) => !neverFails(spec) && isEligible(id), injection);
}

function storesMessages({ role, isPeer, program }: FaultTarget['spec']): boolean {
  return role === 'server' ? program !== undefined : role === 'replica' || isPeer === true;
}

function rottableFiles(id: NodeId, exempt: RotExemption, { simulator, badCopies }: FaultContext): readonly string[] {
  const excludesLastBatch = exempt !== 'nothing';
  return simulator.disks
    .files(id)
    .filter((file) => exempt !== 'budget' || badCopies.allowsBadCopy(id, file))
    .filter((file) => simulator.disks.rottableBytes(id, { file, excludesLastBatch }) > 0);
}

function drawFile(files: readonly string[], draw: FaultDecisions): string | undefined {
  return files.length === 0 ? undefined : files[drawIndex('file', files.length, draw)];
}

/**
 * Draws an index below `bound`. The decision is recorded as a fraction (in units of 2^-32) instead of an index, because
 * `bound` depends on other faults, and the recorded value must stay valid when shrinking removes one of them.
 */
function drawIndex(name: string, bound: number, draw: FaultDecisions): number {
  const word = draw.value(name, 0, (random) => random);
  return uniformBelow(word, bound);
}
