/**
 * Prints a case as plain data, in the notation of scenario files, and parses it back. Neither needs the system. The
 * claims are printed in full, and other values only if they differ from their defaults.
 */

import { z } from 'zod';
import { inputLimits } from '../base/limits.ts';
import { completeGuarantees } from '../contract/index.ts';
import {
  printOperation,
  printRequest,
  printScheduledFault,
  printTest,
  scheduledFaultSchema,
  scheduledOperationSchema,
  testSchema,
} from './action-data.ts';
import { faultsOf, isRecordedOperation, operationsOf } from './actions.ts';
import { type Case, findBrokenInvariant } from './case.ts';
import { checkChanges } from './check-changes.ts';
import { percentilesOf, percentilesSchema, printPercentiles, withPercentiles } from './deadlines.ts';
import { decisionSchema } from './decision-schema.ts';
import { type LatencyPlan, type LinkPlan, type NetworkPlan, type RegionPlan, rolePairs } from './environment.ts';
import { printAtLeast } from './faults/print.ts';
import { highestNumberIn } from './message-numbers.ts';
import { completeModel } from './model.ts';
import { capacitySchema } from './programs.ts';
import { targetsOf } from './rule-targets.ts';
import { sections } from './schema.ts';
import { formatDate } from './start-date.ts';
import { sourceOf } from './stated.ts';
import { findExcessOfRooms, membersSchema, retentionSchema, roomName } from './topology.ts';
import { addIssue, count, flag, list, mapOf, mapping, quantity, sortedEntries } from './values/fields.ts';
import { formatHistory } from './values/history.ts';
import { originOf } from './values/timing.ts';
import { duration, formatDuration, formatFraction, formatRange, formatSize, rate, size } from './values/units.ts';
import { findExcessOfMessages } from './workload.ts';

type Data = Readonly<Record<string, unknown>>;

export function printCase(given: Case): Data {
  const { seed, guarantees, model, deadlines, heal, finalReads, topology, settings, workload, healAtUs } = given;
  const lost =
    typeof model.lost === 'object' ? model.lost.map(({ count, nodes }) => ({ count, of: nodes })) : model.lost;
  const printed = {
    seed,
    guarantees: { ...guarantees, history: formatHistory(guarantees.history) },
    model: { ...model, lost },
    deadlines: { response: formatDuration(deadlines.responseUs), delivery: formatDuration(deadlines.deliveryUs) },
    'checks-delivery-deadline': deadlines.hasDeliveryDeadline,
    'drawn-delivery-deadline': deadlines.hasDeliveryDeadline && given.isDrawn && deadlines.isDeliveryDrawn === true,
    'delivery-percentiles': printPercentiles(deadlines.percentiles, formatDuration),
    heal: { within: formatDuration(heal.withinUs), mode: heal.mode },
    'final-reads': finalReads.crash ? finalReads : undefined,
    topology: printTopology(topology),
    settings,
    ...withoutDefaults(printWorld(given), printWorld(caseSchema.parse({}))),
    senders: typeof workload.senders === 'string' ? undefined : workload.senders,
    drawn: given.isDrawn,
    'heal-at': healAtUs === undefined ? undefined : formatDuration(healAtUs),
    'last-message-number': given.lastMessageNumber || undefined,
    operations: given.operations.map(printOperation),
    faults: given.faults.map(printScheduledFault),
    tests: given.tests.map(printTest),
    pins: given.pins,
  };
  const isEmpty = (value: unknown) => typeof value === 'object' && Object.keys(value ?? {}).length === 0;
  const entries = Object.entries<unknown>(JSON.parse(JSON.stringify(printed)));
  return Object.fromEntries(entries.filter(([, value]) => !isEmpty(value)));
}

/** Leaves out the sections and their keys that equal the defaults. */
function withoutDefaults(printed: Data, defaults: Data): Data {
  const changedKeys = (section: Data, ofDefault: Data) =>
    Object.entries(section).filter(([key, value]) => JSON.stringify(value) !== JSON.stringify(ofDefault[key]));
  const changed = changedKeys(printed, defaults).map(([name, section]) => {
    if (typeof section !== 'object' || Array.isArray(section)) return [name, section];
    return [name, Object.fromEntries(changedKeys(section as Data, defaults[name] as Data))];
  });
  return Object.fromEntries(changed);
}

/** Sorts the keys, so that the text does not depend on the order in which sizes were shrunk. */
function printTopology({ rooms, retention, ...sizes }: Case['topology']): Data {
  return {
    ...Object.fromEntries(sortedEntries<unknown>(sizes)),
    rooms: rooms?.map(({ name, members }) => ({ name, members })),
    retention: retention === Number.POSITIVE_INFINITY ? 'all' : retention,
  };
}

function printWorld(given: Case): Data {
  const { disk, clocks, limits, workload, adversary } = given;
  const { maxGuaranteedBytes, senders } = workload;
  return {
    network: printNetwork(given.network),
    disk: {
      latency: printLatency(disk.latency),
      sector: formatSize(disk.sectorBytes),
      'fail-read': formatFraction(disk.failReadPpm),
      'fail-write': formatFraction(disk.failWritePpm),
      'fail-sync': formatFraction(disk.failSyncPpm),
      lie: formatFraction(disk.liePpm),
      tear: formatFraction(disk.tearPpm),
    },
    clocks: { skew: formatDuration(clocks.skewUs), drift: formatFraction(clocks.driftPpm) },
    'start-date': formatDate(given.startDateUs),
    'event-order': given.eventOrder,
    limits: {
      events: limits.events,
      virtual: formatDuration(limits.virtualUs),
      absence: formatDuration(limits.absenceUs),
      'clock-step': formatDuration(limits.clockStepUs),
      handler: formatDuration(limits.handlerMs * 1_000),
    },
    sometimes: given.sometimes,
    'at-least': Object.fromEntries(sortedEntries(given.atLeast).map(([name, least]) => [name, printAtLeast(least)])),
    workload: {
      broadcasts: workload.broadcasts,
      from: formatDuration(workload.fromUs),
      every: formatRange(duration, workload.everyUs),
      senders: typeof senders === 'string' ? senders : undefined,
      rooms: workload.rooms,
      size: formatRange(size, workload.sizeBytes),
      'guaranteed-size': maxGuaranteedBytes === undefined ? undefined : formatSize(maxGuaranteedBytes),
      alphabet: workload.alphabet,
      reads: workload.reads,
      membership: workload.membership,
      rejected: formatFraction(workload.rejectedPpm),
    },
    adversary: {
      timeout: formatDuration(adversary.timeoutUs),
      for: formatDuration(adversary.forUs),
      broadcasts: adversary.broadcasts,
      commands: adversary.commands.map(printRequest),
    },
  };
}

function printNetwork(network: NetworkPlan): Data {
  const byRolePair = (print: (link: LinkPlan) => unknown) => {
    const values = rolePairs.map((pair) => [pair, print(network[pair])] as const);
    const isUniform = new Set(values.map(([, value]) => JSON.stringify(value))).size === 1;
    return isUniform ? values[0]?.[1] : Object.fromEntries(values);
  };
  return {
    latency: byRolePair(({ latency }) => printLatency(latency)),
    loss: byRolePair(({ lossPpm }) => formatFraction(lossPpm)),
    duplicate: byRolePair(({ duplicatePpm }) => formatFraction(duplicatePpm)),
    reorder: byRolePair(({ reorderPpm }) => formatFraction(reorderPpm)),
    straggle: byRolePair(({ stragglePpm }) => formatFraction(stragglePpm)),
    'straggle-delay': formatRange(duration, network.stragglerUs),
    wire: network.wire,
    corrupt: byRolePair(({ corruptPpm }) => formatFraction(corruptPpm)),
    bandwidth: byRolePair(
      ({ bandwidth }) =>
        bandwidth && { rate: rate.format(bandwidth.bytesPerS), buffer: formatSize(bandwidth.bufferBytes) },
    ),
    regions: Object.fromEntries(network.regions.map((region) => [region.name, printRegion(region)])),
  };
}

function printRegion({ members, to }: RegionPlan): Data {
  return {
    nodes: members.flatMap((member) => (member.kind === 'named' ? member.names : `${member.role}s`)),
    to: Object.fromEntries(to.map(({ region, latency }) => [region, printLatency(latency)])),
  };
}

function printLatency(latency: LatencyPlan): unknown {
  if (typeof latency === 'string') return latency;
  const [min, p50, p90, p99, max] = [latency.minUs, latency.p50Us, latency.p90Us, latency.p99Us, latency.maxUs].map(
    formatDuration,
  );
  return { min, p50, p90, p99, max };
}

/** Unlike a scenario, a case lists its rooms with their members, because their order affects the run. */
const sizesSchema = mapping({
  shards: count(1, inputLimits.shards).exactOptional(),
  replicas: count(1, inputLimits.serversOfTier).exactOptional(),
  gateways: count(0, inputLimits.serversOfTier).exactOptional(),
  tiers: mapOf('tiers', count(1, inputLimits.serversOfTier)).exactOptional(),
  capacity: mapOf('tiers or roles', capacitySchema).exactOptional(),
  clients: count(0, inputLimits.clients).exactOptional(),
  rooms: list(
    'rooms',
    mapping({ name: roomName(), members: membersSchema.optional() }).transform(({ name, members }) => ({
      name,
      members,
    })),
  )
    .refine((rooms) => rooms.length > 0, 'expected at least one room, found none')
    .exactOptional(),
  members: membersSchema.exactOptional(),
  retention: retentionSchema.exactOptional(),
});

const caseKeys = mapping({
  seed: sections.seed.unwrap().optional(),
  guarantees: sections.guarantees,
  model: sections.model,
  deadlines: sections.deadlines,
  'checks-delivery-deadline': flag().optional(),
  /** Default: `drawn`. */
  'drawn-delivery-deadline': flag().optional(),
  'delivery-percentiles': percentilesSchema.optional(),
  heal: sections.heal,
  'final-reads': sections['final-reads'],
  topology: sizesSchema.prefault({}),
  settings: sections.settings,
  network: sections.network,
  disk: sections.disk,
  clocks: sections.clocks,
  'start-date': sections['start-date'],
  'event-order': sections['event-order'],
  limits: sections.limits,
  sometimes: sections.sometimes,
  'at-least': sections['at-least'],
  workload: sections.workload,
  senders: list('numbers of clients', count(1, inputLimits.clients)).optional(),
  adversary: sections.adversary,
  drawn: flag().optional(),
  'heal-at': quantity(duration).optional(),
  'last-message-number': count(0, Number.MAX_SAFE_INTEGER).optional(),
  operations: list('operations', scheduledOperationSchema).prefault([]),
  faults: list('faults', scheduledFaultSchema).prefault([]),
  tests: list('tests', testSchema).prefault([]),
  pins: list('pins', mapping({ decision: decisionSchema, value: z.union([z.int(), z.string()]) })).prefault([]),
});

export const caseSchema: z.ZodType<Case> = caseKeys.transform((input, context) => {
  const { topology, settings, network, disk, clocks, limits, sometimes, heal, adversary, workload } = input;
  const { operations, faults, tests, pins } = input;
  if (typeof workload.senders !== 'string') {
    addIssue(context, { problem: 'a case lists the numbers of its senders in `senders`' }, ['workload', 'senders']);
    return z.NEVER;
  }
  const hasDeliveryDeadline = input['checks-delivery-deadline'];
  const isDeliveryDrawn = hasDeliveryDeadline && (input['drawn-delivery-deadline'] ?? input.drawn);
  const deadlines = withPercentiles(input.deadlines, percentilesOf(input['delivery-percentiles']));
  const parsed: Case = {
    seed: input.seed,
    guarantees: completeGuarantees(input.guarantees),
    model: completeModel(input.model),
    deadlines: {
      ...deadlines,
      ...(hasDeliveryDeadline && { hasDeliveryDeadline }),
      ...(isDeliveryDrawn && { isDeliveryDrawn }),
    },
    heal,
    finalReads: input['final-reads'],
    topology,
    settings,
    network,
    disk,
    clocks,
    startDateUs: input['start-date'],
    eventOrder: input['event-order'],
    limits,
    sometimes,
    atLeast: input['at-least'],
    workload: { ...workload, senders: input.senders ?? workload.senders },
    adversary,
    ...(input.drawn && { isDrawn: true }),
    ...(input['heal-at'] !== undefined && { healAtUs: input['heal-at'] }),
    lastMessageNumber: input['last-message-number'] ?? highestNumberIn({ operations, tests }),
    operations,
    faults,
    tests,
    pins,
  };
  const { rooms = [], members = 'all', clients = 0 } = topology;
  const excessOfRooms = findExcessOfRooms({ rooms, members, clients });
  if (excessOfRooms !== undefined) addIssue(context, excessOfRooms, ['topology', 'rooms']);
  const planned = operationsOf(parsed).map((action) => (isRecordedOperation(action) ? undefined : action));
  const excess = findExcessOfMessages(workload, planned);
  if (excess !== undefined) addIssue(context, excess);
  const problem = findBrokenInvariant(parsed) ?? findInvalidAction(parsed);
  if (problem !== undefined) addIssue(context, { problem });
  return parsed;
});

/** The mistakes of an edited case that a run does not look for. */
function findInvalidAction(given: Case): string | undefined {
  for (const action of faultsOf(given)) {
    const isChosen = targetsOf(action).some(([{ kind }]) => kind === 'chosen');
    if (isChosen && originOf(action.timing) !== 'adversary')
      return 'only a fault of the adversary has the target "chosen"';
  }
  const planned = given.operations.map((action) => (isRecordedOperation(action) ? undefined : action));
  return checkChanges(planned, sourceOf({}, '', undefined))[0]?.message;
}
