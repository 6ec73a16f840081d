/** Turns situations into scripts, estimates their cost, and writes scripts as the data of a scenario file. */
import {
  allowedClasses,
  clientCopiesOf,
  clientNumber,
  type FaultClass,
  formatDuration,
  type Scenario,
} from '../scenario/index.ts';
import { formatSize } from '../values/units.ts';
import { type ChaosInput, isStated, withDrawn } from './input.ts';
import { type Parameters, usualParameters } from './parameters.ts';
import { type Profile, smallBytes } from './profile.ts';
import { duration, type ScenarioFragment } from './random-stream.ts';
import { lengthOf, Script, type TimedFault, type TimedOperation } from './script.ts';
import type { Situation, SituationKind } from './situations/define.ts';
import { System } from './situations/system.ts';
import { singleMessages } from './situations/traffic.ts';

/** An ordinary scenario that `chaos` has made. */
export interface GeneratedScenario {
  /** The data of a scenario file without `chaos`. */
  readonly data: ScenarioFragment;
}

/** One entry of a scenario's `situations`. */
export interface NamedScript extends Pick<Script, 'operations' | 'faults' | 'specialMessages'> {
  readonly name: string;
  readonly hasCrowd?: boolean | undefined;
}

/** So many bytes of a message take as much processor time as one event. */
const bytesPerEvent = 1_000;

/** For each user of a crowd. */
const crowdEvents = { login: 10, delivery: 3 };

/** A protocol's deadlines allow for many unlucky elections in a row, and for retries that have backed off. */
const deadlineRestarts = 40;
const minDeadlineUs = 20_000_000;

/** A protocol gets no signals, and its disk always keeps only what POSIX guarantees. */
export function classesOf({ chaos = 'everything', programs }: Scenario): readonly FaultClass[] {
  return allowedClasses(chaos).filter(
    (name) => programs !== undefined || !['deploys', 'posix-power-loss'].includes(name),
  );
}

/**
 * The data with the topology of the plan's runs. Unless the scenario states them, one room is enough, and so are three
 * clients of a protocol. Of `users`, only a few take part.
 */
export function withSmallTopology(
  data: ScenarioFragment,
  scenario: Scenario,
  rooms?: readonly string[],
): ScenarioFragment {
  const isNamed = scenario.operations.length + scenario.faults.length > 0 || isStated(data, 'workload', 'senders');
  const namesRooms = scenario.operations.some(({ operation }) => 'room' in operation);
  const namesClients = isNamed || isStated(data, 'topology', 'rooms') || isStated(data, 'topology', 'members');
  const topology = {
    ...(!namesRooms && { rooms: 1 }),
    ...(rooms && { rooms }),
    ...(scenario.programs === undefined && !namesClients && { clients: 3 }),
  };
  const small = withDrawn(data, { topology });
  if (scenario.programs === undefined) return small;
  return withClients(small, Math.min(scenario.topology.clients, fewClientsOf(scenario, data)));
}

function withClients(data: ScenarioFragment, clients: number): ScenarioFragment {
  return { ...data, topology: { ...(data.topology as ScenarioFragment), clients } };
}

/** One client per copy, and all that the scenario names. */
function fewClientsOf({ programs = [], operations, faults, network }: Scenario, data: ScenarioFragment): number {
  const lastClientIn = (value: unknown, key: string): number => {
    if (typeof value === 'number') return key === 'members' ? value : 0;
    if (typeof value === 'string') return [clientNumber(value, programs)].find(Number.isFinite) ?? 0;
    return Object.entries(value ?? {}).reduce((last, [name, part]) => Math.max(last, lastClientIn(part, name)), 0);
  };
  // Parsed senders and members would list all users.
  const { workload, topology } = data;
  return Math.max(clientCopiesOf(programs), lastClientIn([operations, faults, workload, topology, network], ''));
}

export class Generator {
  readonly system: System;
  readonly usual: Parameters;
  /** The scenario that the user has written, with a small topology. */
  readonly #data: ScenarioFragment;

  constructor(input: ChaosInput, scenario: Scenario, profile: Profile) {
    // Situations need their messages, so an empty list of operations does not exclude them.
    const { chaos: _, operations, ...others } = input.data;
    const data: ScenarioFragment = scenario.operations.length > 0 ? { ...others, operations } : others;
    const stated = {
      rooms:
        isStated(data, 'topology', 'rooms') || scenario.topology.rooms.length > 1 || scenario.operations.length > 0,
      size: isStated(data, 'workload', 'size'),
      alphabet: isStated(data, 'workload', 'alphabet'),
      clients: input.scenario.topology.clients,
    };
    const hasNoFaults = Array.isArray(data.faults) && data.faults.length === 0;
    this.system = new System(scenario, profile, stated, hasNoFaults ? [] : classesOf(input.scenario));
    this.usual = usualParameters(profile, scenario);
    this.#data = data;
  }

  /** The most virtual time and events that the scripts of one run may need. The rest is for the boot and the audit. */
  get limits(): { readonly virtualUs: number; readonly events: number } {
    const { virtualUs, events } = this.system.scenario.limits;
    return {
      virtualUs: isStated(this.#data, 'limits', 'virtual') ? virtualUs / 3 : Number.POSITIVE_INFINITY,
      events: events / 4,
    };
  }

  get #auditsCrash(): boolean {
    const { scenario, profile } = this.system;
    const claimsPersistence = scenario.programs !== undefined && scenario.guarantees.persisted;
    return claimsPersistence && this.system.allows('crashes') && profile.survivesCrash;
  }

  /** Leaves out those that the scenario does not allow, and those that exceed its limits. */
  situationsOf(kind: SituationKind): readonly Situation[] {
    const { system, limits } = this;
    if (!kind.classes.every((name) => system.allows(name))) return [];
    return kind.situationsOf(system).filter((situation) => {
      const script = this.scriptOf(situation);
      // The user has asked for a crowd. If it exceeds the limit, its run says so.
      return endOf(script) <= limits.virtualUs && (kind.hasCrowd || this.costOf(script) <= limits.events);
    });
  }

  /** `startUs` shifts the script, so that it can overlap with another. */
  scriptOf(situation: Situation, parameters = this.usual, startUs = 0): NamedScript {
    const { scenario, stated } = this.system;
    const sizeBytes = stated.size ? scenario.workload.sizeBytes : { min: 0, max: Number.POSITIVE_INFINITY };
    const script = new Script({ ...parameters, limits: { ...scenario.limits, sizeBytes } });
    script.nowUs = startUs;
    situation.write(script, parameters);
    const { operations, faults, specialMessages } = script;
    return { name: situation.name, operations, faults, specialMessages, hasCrowd: situation.kind.hasCrowd };
  }

  /** The script of a situation that begins a run. It must meet clients that are connected. */
  firstScriptOf(situation: Situation): NamedScript {
    const { senders, profile } = this.system;
    if (situation.name === singleMessages.name || situation.kind.rooms !== undefined) return this.scriptOf(situation);
    const write: Situation['write'] = (script, parameters) => {
      script.talk(senders);
      script.wait(profile.warmUpUs);
      situation.write(script, parameters);
    };
    return this.scriptOf({ ...situation, write });
  }

  /** An estimate, in events. */
  costOf(script: NamedScript): number {
    const { events } = this.system.profile;
    const users = script.hasCrowd ? this.system.stated.clients : 0;
    const costOfMessage = (size: number) =>
      events.message + users * crowdEvents.delivery + ((1 + users) * size) / bytesPerEvent;
    const costOfMessages = (operation: TimedOperation) =>
      'broadcast' in operation ? (operation.count ?? 1) * costOfMessage(operation.size) : 0;
    const messages = script.operations.reduce((sum, operation) => sum + costOfMessages(operation), 0);
    const restarts = script.faults.filter((fault) => 'restart' in fault).length;
    return Math.ceil(
      users * crowdEvents.login +
        messages +
        restarts * events.restart +
        (endOf(script) / 1_000_000) * events.idleSecond,
    );
  }

  /** `kinds` are those of the scripts. Keys that the user has written take precedence over `environment`. */
  scenarioOf(
    scripts: readonly NamedScript[],
    kinds: readonly Situation['kind'][],
    environment: ScenarioFragment = {},
  ): GeneratedScenario {
    const data = this.#data;
    const { scenario, stated, profile } = this.system;
    // A single script needs no `situations`, unless it begins a run whose senders are not known yet.
    const isSequence = scripts.length > 1 || profile.links.length === 0;
    const entriesOf = (key: 'operations' | 'faults', extra = {}) =>
      scripts.flatMap((script) =>
        script[key].map((entry) => ({ ...(isSequence && { in: script.name }), ...withUnits(entry), ...extra })),
      );
    const hasOwnMessages = ['broadcasts', 'every'].some((key) => isStated(data, 'workload', key));
    const rooms = kinds.find((kind) => kind.rooms !== undefined)?.rooms;
    const within = duration(Math.max(minDeadlineUs, deadlineRestarts * this.usual.restartUs));
    const virtualUs = scripts.reduce(
      (sum, script) => sum + 2 * (endOf(script) + scenario.heal.withinUs),
      scenario.limits.virtualUs,
    );
    const triesSizes = !stated.size && kinds.some((kind) => kind.triesSizes);
    const generated = {
      summary: scripts.map(({ name }) => name).join(', '),
      ...environment,
      'event-order': 'random',
      // A service may refuse messages during any outage.
      workload: {
        ...(!hasOwnMessages && { broadcasts: 0 }),
        refused: '100%',
        ...(triesSizes && { 'owed-size': `${smallBytes}B` }),
      },
      ...(scenario.programs === undefined && { deadlines: { response: within, delivery: within }, heal: { within } }),
      ...(this.#auditsCrash && { audit: { crash: true } }),
      limits: { virtual: duration(virtualUs) },
      situations: isSequence ? scripts.map(({ name }) => name) : [],
      operations: entriesOf('operations'),
      // `at-least: 0`: the run is valid even if a generated fault never happens. The plan reports that itself.
      faults: entriesOf('faults', { 'at-least': 0 }),
    };
    const small = withSmallTopology(data, scenario, rooms);
    const sized = kinds.some(({ hasCrowd }) => hasCrowd) ? withClients(small, stated.clients) : small;
    return { data: withDrawn(sized, generated) };
  }
}

/** The time by which the last operation has happened, and the last fault has ended. */
export function endOf({ operations, faults }: NamedScript): number {
  const endOfOperation = (operation: TimedOperation) =>
    operation.at + ('broadcast' in operation ? (operation.count ?? 0) * (operation.every ?? 0) : 0);
  const endOfFault = (fault: TimedFault) => ('at' in fault ? fault.at : fault.until) + lengthOf(fault);
  return Math.max(0, ...operations.map(endOfOperation), ...faults.map(endOfFault));
}

const durationKeys = ['at', 'from', 'until', 'every', 'for', 'restart', 'by', 'cost', 'delay'];

function withUnits(entry: TimedOperation | TimedFault): ScenarioFragment {
  const withUnit = (key: string, value: unknown) => {
    if (typeof value !== 'number') return value;
    if (key === 'size') return formatSize(value);
    return durationKeys.includes(key) ? formatDuration(value) : value;
  };
  return Object.fromEntries(Object.entries(entry).map(([key, value]) => [key, withUnit(key, value)]));
}
