/** Finds the claims that a change has weakened. A change is judged by its own claims, so reviewers must see these. */
import { formatOrder } from '../contract/guarantees.ts';
import { type Guarantees, guaranteeValues } from '../contract/index.ts';
import { modelValues } from '../contract/model.ts';
import { nameOfFault } from './actions.ts';
import { allowedClasses } from './chaos.ts';
import { randomFaultRates } from './fault-catalogue.ts';
import { hasWrongClocks } from './fault-classes.ts';
import type { ModelPlan } from './model.ts';
import type { Scenario } from './types.ts';
import { formatHistory } from './values/history.ts';

/** Returns phrases such as `the guarantees: exactly-once to at-least-once`. */
export function weakerClaims(old: Scenario, now: Scenario): readonly string[] {
  const classes = allowedClasses(now.chaos ?? []);
  const dropped = allowedClasses(old.chaos ?? []).filter((name) => !classes.includes(name));
  const phrase = (subject: string, parts: readonly string[]) =>
    parts.length === 0 ? [] : [`${subject}: ${parts.join(', ')}`];
  return [
    ...phrase('the guarantees', weakerGuarantees(old.guarantees, now.guarantees)),
    ...phrase('the rooms', droppedReceivers(old, now)),
    ...phrase('the fault model', weakerModel(old.model, now.model)),
    ...phrase(
      'chaos',
      dropped.map((name) => `no ${name}`),
    ),
    ...phrase(
      'the faults',
      faultNamesOf(old).flatMap((name) => (faultNamesOf(now).includes(name) ? [] : `no ${name}`)),
    ),
    ...phrase(
      'the verdict',
      expectedBy(now).flatMap((name) => (expectedBy(old).includes(name) ? [] : `it now expects ${name}`)),
    ),
  ];
}

/** The faults that a scenario states: its rules, its operations that count as faults, and its random faults. */
function faultNamesOf(scenario: Scenario): readonly string[] {
  const ofOperations = scenario.operations.flatMap(({ operation, node }) => {
    if (operation.kind === 'command') return `command ${operation.name}`;
    return operation.kind === 'disconnect' ? `disconnect of ${node}` : [];
  });
  return [
    ...scenario.faults.map(nameOfFault),
    ...new Set(ofOperations),
    ...randomFaultRates(scenario).flatMap(([name, ppm]) => (ppm > 0 ? `random ${name}` : [])),
    ...(hasWrongClocks(scenario) ? ['wrong clocks'] : []),
  ];
}

/** Only members must get a room's messages. */
function droppedReceivers(old: Scenario, now: Scenario): readonly string[] {
  return old.topology.rooms.flatMap(({ name, members }) => {
    const room = now.topology.rooms.find((each) => each.name === name);
    if (room === undefined) return `no ${name}`;
    const remaining = new Set(room.members);
    const { length } = members.filter((member) => !remaining.has(member));
    return length === 0 ? [] : `${name} without ${length} of its members`;
  });
}

function expectedBy({ expect }: Scenario): readonly string[] {
  return expect.kind === 'violated' ? expect.names : [];
}

function weakerGuarantees(old: Guarantees, now: Guarantees): readonly string[] {
  return [
    now.delivery !== old.delivery && now.delivery !== 'exactly-once' && `${old.delivery} to ${now.delivery}`,
    old.order.some((claim) => !now.order.includes(claim)) &&
      `order ${formatOrder(old.order)} to ${formatOrder(now.order)}`,
    old.uniform && !now.uniform && 'no longer uniform',
    isLater(guaranteeValues.to, old.to, now.to) && `receivers ${old.to} to ${now.to}`,
    old.persisted && !now.persisted && 'no longer persisted',
    mayBeLess(old.history, now.history) && `history ${formatHistory(old.history)} to ${formatHistory(now.history)}`,
  ].filter((text) => text !== false);
}

function weakerModel(old: ModelPlan, now: ModelPlan): readonly string[] {
  return [
    isLater(modelValues.links, old.links, now.links) && `links ${old.links} to ${now.links}`,
    isLater(modelValues.failures, old.failures, now.failures) && `failures ${old.failures} to ${now.failures}`,
    old.failures !== 'none' && mayBeLess(old.faulty, now.faulty) && `faulty ${old.faulty} to ${now.faulty}`,
    old.failures !== 'none' &&
      isLater(modelValues.detector, old.detector, now.detector) &&
      `detector ${old.detector} to ${now.detector}`,
    allowsFewerLosses(old.lost, now.lost) && 'fewer servers may be lost',
    now.damaged < old.damaged && `damaged ${old.damaged} to ${now.damaged}`,
  ].filter((text) => text !== false);
}

function isLater<Value>(strongestFirst: readonly Value[], old: Value, now: Value): boolean {
  return strongestFirst.indexOf(now) > strongestFirst.indexOf(old);
}

type Amount = Guarantees['history'] | ModelPlan['faulty'];

/** Amounts in different units, such as `minority` and 2, have no order. So a change of the unit is always reported. */
function mayBeLess(old: Amount, now: Amount): boolean {
  if (now === 'all' || old === 'none' || old === 0) return false;
  if (typeof old === 'number' && typeof now === 'number') return now < old;
  if (typeof old === 'object' && typeof now === 'object') return now.ageUs < old.ageUs;
  return now !== old;
}

function allowsFewerLosses(old: ModelPlan['lost'], now: ModelPlan['lost']): boolean {
  if (typeof old !== 'object') return typeof now !== 'object' && mayBeLess(old, now);
  const limits = typeof now === 'object' ? now : [];
  const countFor = (name: string) => limits.find(({ nodes }) => nodes.includes(name))?.count ?? 0;
  return old.some(({ count, nodes }) => nodes.some((name) => countFor(name) < count));
}
