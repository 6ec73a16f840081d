/**
 * Checks that no message is applied, delivered or acknowledged before a quorum of disks has it, if the system claims
 * `persisted`. Also checks that the disks store each message unchanged.
 */
import { digest, messageIdOf } from '../../contract/bytes/index.ts';
import type { Message, MessageId, NodeId, Property, RoomId } from '../../contract/index.ts';
import type { Invariant, InvariantContext } from './invariant.ts';

const checks = {
  'applied-before-durable': {
    property: 'persisted',
    kind: 'not-durable',
    rule: 'a message is applied only after a majority of disks has it',
  },
  'delivered-before-durable': {
    property: 'persisted',
    kind: 'not-durable',
    rule: 'a message is delivered only after a majority of disks has it',
  },
  'acknowledged-before-durable': {
    property: 'persisted',
    kind: 'not-durable',
    rule: 'a message is acknowledged only after a majority of disks has it',
  },
  'stored-differs': {
    property: 'persisted',
    kind: 'altered',
    rule: 'at the end, the disks of replicas hold the messages with the bytes that were sent',
  },
} as const;

type Context = InvariantContext<keyof typeof checks>;

export const durable: Invariant<keyof typeof checks> = {
  checks,
  needs: [['acknowledged-before-durable', 'whether messages are durable before anyone learns of them', 'disk reader']],
  create(context) {
    if (!context.cluster.durability.hasReadableDisks) return {};
    return { ...(context.guarantees.persisted && durableFirst(context)), ended: () => checkStored(context) };
  },
};

function durableFirst({ cluster, observes, nameOf, report }: Context): Property {
  const check =
    (name: keyof typeof checks, verb: string) => (node: NodeId, room: RoomId, position: number, message: Message) => {
      if (cluster.durability.isDurable(message.id)) return;
      const messageId = messageIdOf(message.bytes);
      const description = `${nameOf(node)} ${verb} ${messageId} before a majority of disks had it`;
      report(name, { description, nodes: [node], room, position, messageId });
    };
  return {
    applied: check('applied-before-durable', 'applied'),
    // If replicas report the messages that they apply, deliveries need no durability check: the `misplaced` check
    // already catches a message that is delivered before it is applied.
    ...(!observes.has('applied') && { delivered: check('delivered-before-durable', 'delivered') }),
    outcome(node: NodeId, room: RoomId, messageId: MessageId, outcome) {
      if (outcome !== 'acknowledged' || cluster.durability.isDurable(messageId)) return;
      const description = `${messageId} was acknowledged to ${nameOf(node)} before a majority of disks had it`;
      report('acknowledged-before-durable', { description, nodes: [node], room, messageId });
    },
  };
}

const encoder = new TextEncoder();

function checkStored({ nodes, messages, report }: Context): void {
  for (const node of nodes) {
    if (node?.role !== 'replica') continue;
    for (const { room, messageId, digest: stored } of node.disk?.contents() ?? []) {
      const message = messages.messages.get(messageId);
      if (message?.room.name !== room || message.orderIndex < 0) continue;
      if (digest(encoder.encode(message.content)) === stored) continue;
      const description = `${node.name}'s disk holds ${messageId} with other bytes than were sent`;
      report('stored-differs', { description, nodes: [node.id], room, messageId });
    }
  }
}
