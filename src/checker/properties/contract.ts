/**
 * **contract**: protocol code follows the rules in `src/contract`, such as determinism. The simulator detects
 * violations, and this property reports them. `Host` is a node's API for network, disk and timers. A disk reader parses
 * the synced files of a node for the checker.
 */
import type { ContractViolation, NodeId, Property, PropertyFactory } from '../../contract/index.ts';
import { type CheckerContext, formatPosition } from './context.ts';

const checks: Record<ContractViolation['check'], string> = {
  asserted: 'what a program asserts is true',
  threw: 'protocol code does not throw',
  'limit-exceeded': 'code returns in time, and stays within its limits of memory, output and processes',
  flood: 'packets and timers do not lead to more and more of them',
  'not-quiescent': 'while nothing is requested or broken, disks stop growing and only heartbeats are sent',
  asynchronous: 'protocol code returns no thenable and creates no promise',
  banned: 'protocol code calls nothing that makes a run depend on more than its seed',
  misused: 'protocol code uses its Host only within its own handlers, and as the contract says',
  impure: 'packets are plain data; packets do not change after they were sent, nor messages after they were reported',
  misread:
    'a disk reader gives the same answers after each sync one by one as after the whole disk at once; a codec reads back what it wrote, and rejects corrupted packets',
};

export const contract: PropertyFactory = {
  name: 'contract',
  summary: 'protocol code keeps the rules of the contract',
  checks,
  create(context: CheckerContext<ContractViolation['check']>): Property {
    return {
      contractBroken(node: NodeId, { check, ...violation }: ContractViolation): void {
        const { description, where } = violation;
        const location = where === undefined || description.includes(where) ? '' : ` (${where})`;
        // Node 0 stands for protocol code outside any node, such as the top level of its module.
        context.reportViolation(check, {
          ...violation,
          description: `${description}${location}`,
          nodes: node === 0 ? [] : [node],
        });
      },
      /** Byte arrays cannot be frozen, so protocol code could change a message after it gave it to the checker. */
      ended(): void {
        for (const { name: room, log } of context.history.rooms) {
          for (const [position, entry] of log.entries()) {
            if (entry === undefined || entry.isIntact) continue;
            const { messageId } = entry.broadcast;
            const description = `the bytes of ${messageId}, ${formatPosition(room, position)}, changed after it was reported`;
            context.reportViolation('impure', { description, nodes: [], room, position, messageId });
          }
        }
      },
    };
  },
};
