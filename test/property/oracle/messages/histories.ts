/** Random histories with planted anomalies, and the checker's verdict on them. */

import { type HistoryEvent, MessageChecker } from '../../../../src/checker/index.ts';
import {
  allowsMissedMessages,
  findContradiction,
  type Guarantees,
  guaranteeValues,
} from '../../../../src/contract/index.ts';
import { withCauses } from '../../../support/results.ts';
import type { Choices } from '../choices.ts';
import { anomalies, type Delivery, plant } from './anomalies.ts';
import { latencyLimitUs, recoveryLimitUs } from './system.ts';

/** `../claims` has the other combinations of claims about the order. */
const orders = [guaranteeValues.order, ['per-sender'], [], ['total']] as const;

/** Every valid combination. A system that guarantees each message to each client keeps its whole history. */
export const combinations: readonly Guarantees[] = guaranteeValues.delivery
  .flatMap((delivery) => orders.map((order) => ({ delivery, order, uniform: true })))
  .flatMap((stated) => guaranteeValues.to.map((to) => ({ ...stated, to })))
  .flatMap((stated) => [true, false].map((persisted) => ({ ...stated, persisted })))
  .filter((guarantees) => findContradiction(guarantees) === undefined)
  .map((stated) => ({ ...stated, history: stated.to === 'one' || allowsMissedMessages(stated) ? 'none' : 'all' }));

export function verdictOf(
  events: readonly HistoryEvent[],
  guarantees: Guarantees,
  { isFinished = true, isCompressed = true } = {},
) {
  const options = { latencyLimitUs, checksLatency: true, listsAllFaults: true, nameOfNode: String };
  const timeOf = (seq: number) => events.find((event) => event.seq === seq)?.atUs;
  const checker = new MessageChecker({ ...options, recoveryLimitUs, timeOf, guarantees, isCompressed });
  for (const event of events) checker.record(event);
  return withCauses(checker.findings(isFinished));
}

export function deliveriesOf(events: readonly HistoryEvent[]): readonly Delivery[] {
  return events.filter((event) => event.type === 'delivered');
}

export function withAnomalies(correct: readonly HistoryEvent[], choices: Choices, count: number) {
  let events = correct;
  for (let nth = 0; nth < count; nth++) {
    events = plant(choices.pick(Object.keys(anomalies))!, events, choices.pick(deliveriesOf(events))!);
  }
  return events;
}
