/** Random histories with planted anomalies, and the checker's verdict on them. */

import { type HistoryEvent, MessageChecker } from '../../../../src/checker/index.ts';
import {
  allowsMissedMessages,
  findContradiction,
  type Guarantees,
  guaranteeValues,
} from '../../../../src/contract/index.ts';
import { withCauses } from '../../../support/results.ts';
import { runs } from '../../runs.ts';
import { type Choices, choicesOf } from '../choices.ts';
import { anomalies, type Delivery, plant, renumbered } from './anomalies.ts';
import { circumstances, retentionUs, withContacts, withDeclaredLoss, withHandlerErrors } from './circumstances.ts';
import { latencyLimitUs, recoveryLimitUs, System } from './system.ts';
import type { Setting } from './view.ts';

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
  options: Partial<Setting> & { readonly isCompressed?: boolean } = {},
) {
  const { isFinished, hasTimes, ...claims } = { ...plainSetting, ...options, guarantees };
  const timeOf = (seq: number) => (hasTimes ? events.find((event) => event.seq === seq)?.atUs : undefined);
  const checker = new MessageChecker({ ...claims, latencyLimitUs, recoveryLimitUs, timeOf, nameOfNode: String });
  for (const event of events) checker.record(hasTimes ? event : { ...event, atUs: undefined });
  return withCauses(checker.findings(isFinished));
}

const plainSetting = { isFinished: true, deadline: 'from-send', sendersNeedOutcomes: true, hasTimes: true } as const;

export function* correctHistories(guarantees: Guarantees, count: number) {
  for (let seed = 0; seed < count; seed++) {
    const choices = choicesOf([guarantees, seed]);
    yield { seed, choices, events: new System(guarantees, choices).run() };
  }
}

/** The histories that the reference judges: one or two anomalies, with circumstances around the last. */
export function* damagedHistories(guarantees: Guarantees) {
  // Only two combinations have the rule for repeated jobs, so they get more histories.
  const mayRepeatJobs = guarantees.to === 'one' && guarantees.delivery === 'at-least-once';
  const count = runs(500, 150) * (mayRepeatJobs ? 5 : 1);
  const exemptable = ['skip', 'lose', 'refuse', ...(mayRepeatJobs ? ['duplicate', 'duplicate'] : [])];
  for (const { seed, choices, events: correct } of correctHistories(guarantees, count)) {
    const setting = settingOf(guarantees, choices);
    let events = withAnomalies(
      choices.once(2) ? renumbered(withContacts(correct, choices)) : correct,
      choices,
      choices.below(2),
    );
    const target = choices.pick(
      deliveriesOf(events).filter(({ message, node }) => message !== 'invented' && node < 5),
    )!;
    events = plant(choices.pick(choices.once(2) ? exemptable : Object.keys(anomalies))!, events, target);
    // The reference takes a history without times as one in which no time passes.
    if (!setting.hasTimes) events = events.map((event) => ({ ...event, atUs: 0 }));
    for (const add of Object.values(circumstances))
      if (choices.once(7)) events = renumbered(add({ events, target, setting, choices }));
    const ofHandler = choicesOf([guarantees, seed, 'handler']);
    if (ofHandler.once(7)) events = renumbered(withHandlerErrors({ events, target, setting, choices: ofHandler }));
    // Only a log may lack faults, and its senders need no outcomes.
    if (!setting.sendersNeedOutcomes) events = renumbered([unloggedFault, ...events]);
    if (choices.once(4)) events = renumbered(withDeclaredLoss({ events, target, setting, choices }));
    if (!setting.isFinished) events = events.slice(0, Math.max(1, events.length - choices.below(30)));
    yield { seed, events, setting };
  }
}

const unloggedFault = { type: 'fault', scope: 'crash', assumption: 'unlogged', seq: 0, atUs: 0 } as const;

function settingOf(claimed: Guarantees, choices: Choices): Setting {
  const hasTimes = !choices.once(12);
  const expires = hasTimes && claimed.history === 'all' && choices.once(3);
  return {
    guarantees: expires ? { ...claimed, history: { ageUs: retentionUs } } : claimed,
    isFinished: !choices.once(10),
    deadline: hasTimes && !choices.once(4) ? 'from-send' : 'none',
    sendersNeedOutcomes: !choices.once(10),
    hasTimes,
  };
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
