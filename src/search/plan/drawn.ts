/** Adds generated values to a case. A value that the user's scenario states always wins. */
import { withPercentiles } from '../../scenario/deadlines.ts';
import { withLength } from '../../scenario/faults/action.ts';
import { withRetention } from '../../scenario/guarantees.ts';
import {
  type Case,
  type FaultRule,
  type LinkPlan,
  type PlannedOperation,
  type Range,
  type RolePair,
  withIds,
} from '../../scenario/index.ts';
import { withMessageNumbers } from '../../scenario/message-numbers.ts';
import { withDefaultsOfModel } from '../../scenario/model.ts';
import { duration, fraction } from '../../scenario/values/units.ts';
import { roundToTwoDigits } from '../../simulator/random/stream.ts';
import { type ChaosInput, isEmptied } from './input.ts';

/** The scenario key of each field that a generator may set, by section. */
const keys = {
  link: {
    latency: 'latency',
    lossPpm: 'loss',
    duplicatePpm: 'duplicate',
    reorderPpm: 'reorder',
    stragglePpm: 'straggle',
    corruptPpm: 'corrupt',
    bandwidth: 'bandwidth',
  },
  network: { wire: 'wire', stragglerUs: 'straggle-delay' },
  disk: {
    latency: 'latency',
    sectorBytes: 'sector',
    failReadPpm: 'fail-read',
    failWritePpm: 'fail-write',
    failSyncPpm: 'fail-sync',
    tearPpm: 'tear',
  },
  clocks: { skewUs: 'skew', driftPpm: 'drift' },
  workload: {
    broadcasts: 'broadcasts',
    everyUs: 'every',
    sizeBytes: 'size',
    maxGuaranteedBytes: 'guaranteed-size',
    reads: 'reads',
    membership: 'membership',
    rejectedPpm: 'rejected',
  },
  adversary: { timeoutUs: 'timeout', forUs: 'for', broadcasts: 'broadcasts', commands: 'commands' },
  deadlines: { responseUs: 'response', deliveryUs: 'delivery' },
  heal: { withinUs: 'within', mode: 'mode' },
  finalReads: { crash: 'crash' },
  limits: { virtualUs: 'virtual' },
} as const;

type Keys = typeof keys;

export type DrawnSection<Name extends keyof Keys & keyof Case> = Partial<
  Pick<Case[Name], keyof Keys[Name] & keyof Case[Name]>
>;

export type Drawn = { readonly [Name in keyof Keys & keyof Case]?: DrawnSection<Name> } & {
  readonly [Pair in RolePair]?: Partial<LinkPlan>;
} & Partial<Pick<Case, 'topology' | 'settings' | 'eventOrder'>> & {
    /** For all links. It is applied before the values for one pair of roles. */
    readonly link?: Partial<LinkPlan>;
    /** The faults that need not happen, by their names in the fault catalogue. */
    readonly optional?: readonly string[];
    /** Operations and faults follow those of the scenario, unless the scenario states an empty list. */
    readonly operations?: readonly PlannedOperation[];
    readonly faults?: readonly FaultRule[];
  };

export const atLeastNone = { count: 0, ofPpm: fraction.max };

export function withDrawn(input: ChaosInput, given: Case, drawn: Drawn): Case {
  const { statedKeys } = input;
  const unstated = <Values extends object>(section: string, values?: Values, keyOf?: Record<string, string>) => {
    const isOpen = (field: string) => !statedKeys.has(`${section}.${keyOf?.[field] ?? field}`);
    return Object.fromEntries(Object.entries(values ?? {}).filter(([field]) => isOpen(field))) as Partial<Values>;
  };
  const merged = <Name extends keyof Keys & keyof Case>(name: Name, section: string = name): Case[Name] => ({
    ...given[name],
    ...unstated(section, drawn[name], keys[name]),
  });
  const linkOf = (pair: RolePair) => ({
    ...given.network[pair],
    ...unstated('network', { ...drawn.link, ...drawn[pair] }, keys.link),
  });
  const topology = { ...given.topology, ...unstated('topology', drawn.topology) };
  const optional = (drawn.optional ?? []).map((name) => [name, atLeastNone] as const);
  const operations = isEmptied(input, 'operations') ? [] : (drawn.operations ?? []);
  const faults = isEmptied(input, 'faults') ? [] : (drawn.faults ?? []);
  const { absenceUs } = given.limits;
  const withinAbsence = ({ min, max }: Range) => ({ min: Math.min(min, absenceUs), max: Math.min(max, absenceUs) });
  const rules = faults.map((rule) => withDefaultsOfModel(withLength(rule, withinAbsence), given.model));
  const drawsDeadline = drawn.deadlines?.deliveryUs !== undefined && !statedKeys.has('deadlines.delivery');
  return withMessageNumbers<Case>({
    ...given,
    isDrawn: true,
    topology,
    settings: Object.assign({}, given.settings, unstated('settings', drawn.settings)),
    guarantees: withRetention(given.guarantees, topology.retention ?? Number.POSITIVE_INFINITY),
    network: {
      ...merged('network'),
      'client-server': linkOf('client-server'),
      'gateway-replica': linkOf('gateway-replica'),
      'server-server': linkOf('server-server'),
    },
    disk: merged('disk'),
    clocks: merged('clocks'),
    workload: merged('workload'),
    adversary: merged('adversary'),
    deadlines: {
      ...withPercentiles(merged('deadlines'), undefined),
      ...(drawsDeadline && { hasDeliveryDeadline: true, isDeliveryDrawn: true }),
    },
    heal: merged('heal'),
    finalReads: merged('finalReads', 'final-reads'),
    limits: merged('limits'),
    eventOrder: statedKeys.has('event-order') ? given.eventOrder : (drawn.eventOrder ?? given.eventOrder),
    atLeast: Object.assign({}, given.atLeast, unstated('at-least', Object.fromEntries(optional))),
    operations: [...given.operations, ...operations],
    faults: [...given.faults, ...withIds(rules, given.faults)],
  });
}

/** Rounds a duration to two significant digits, so that a failure file is easy to read. */
export function roundedUs(us: number): number {
  return Math.min(roundToTwoDigits(us), duration.max);
}

export function rangeUs(minUs: number, maxUs: number): Range {
  return { min: roundedUs(minUs), max: roundedUs(maxUs) };
}
