import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { MessageRecord, RoomRecord } from '../../src/checker/messages/records.ts';
import { runs } from './runs.ts';

const messageCount = 12;

/** The next message as a distance from the one before, and the number of events between them. Most steps extend a run. */
const step = fc.tuple(fc.oneof(fc.constant(1), fc.nat(messageCount)), fc.constantFrom(1, 1, 1, 2));

it('Deliveries answers like a Map', async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 30 }), fc.nat(messageCount), (steps, orderedCount) => {
      const room = new RoomRecord('general', true);
      const messages = Array.from({ length: messageCount }, (_, index) => new MessageRecord(`m${index}`, room));
      for (const message of messages.slice(0, orderedCount)) room.addToOrder(message);
      const deliveries = room.newDeliveries();
      const model = new Map<MessageRecord, number>();
      let index = -1;
      let at = 0;
      for (const [distance, eventCount] of steps) {
        index = (index + Math.max(1, distance)) % messageCount;
        at += eventCount;
        const message = messages[index]!;
        if (model.has(message)) continue;
        room.addToOrder(message);
        deliveries.add(message, at);
        model.set(message, at);
      }
      expect(deliveries.size).toBe(model.size);
      expect(messages.map((each) => deliveries.has(each))).toEqual(messages.map((each) => model.has(each)));
      expect(messages.map((each) => deliveries.get(each))).toEqual(messages.map((each) => model.get(each)));
      expect(deliveries.messages().map(({ id }) => id)).toEqual([...model.keys()].map(({ id }) => id));
      deliveries.forEach((message, at) => void expect(at).toBe(model.get(message)));
    }),
    { numRuns: runs(2000) },
  );
});
