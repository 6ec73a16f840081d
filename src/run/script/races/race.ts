/**
 * A race test holds one operation at one of its steps, and lets a second operation run meanwhile. This is CHESS with one
 * preemption (Musuvathi and Qadeer 2007). The first round runs the two in sequence, which lists the steps. Each further
 * round holds one of them. The test only issues operations and holds: the checker alone gives the verdict.
 */
import { completeAction } from '../../../scenario/faults/action.ts';
import { maxHoldUs, maxStepNumber } from '../../../scenario/faults/kinds/hold.ts';
import { isJoin, type RaceOperation, type RacePlan } from '../../../scenario/race.ts';
import { isStepSince, type ProgramStep, type SimNode } from '../../../simulator/index.ts';
import type { Coroutine } from '../../coroutine.ts';
import type { ScriptContext } from '../context.ts';
import { RaceClients } from './race-clients.ts';
import { type ListedStep, listSteps, stepsToHold } from './steps.ts';

const minHoldUs = 100_000;

/** An operation has ended when the clients are served, and no step has been taken for `quietUs`. */
const quietUs = 10_000;

/** A system that polls may never be quiet. */
const maxQuietWaitUs = 100_000;

/** A client library waits about this long before it connects again. */
const restUs = 200_000;

/** The pause after a failed send, which doubles with each further one. A rate limit needs it. */
const firstBackoffUs = 1_000_000;

const minPollUs = 500;

/** The most holds of one join with a backlog. */
const maxHoldsOfJoin = 30;

/** Thrown when the system has not served the clients within `heal.within`. */
class Stalled extends Error {}

export class Race {
  readonly #context: ScriptContext;
  readonly #plan: RacePlan;
  readonly #clients: RaceClients;
  /** The steps since an event, while an operation is being listed. */
  #listing: { readonly event: number; readonly steps: ProgramStep[] } | undefined;
  #lastStepUs = 0;
  /** The longest time that an operation has taken by itself. */
  #longestUs = 0;
  #backoffUs = firstBackoffUs;

  constructor(context: ScriptContext, plan: RacePlan, test: string) {
    this.#context = context;
    this.#plan = plan;
    this.#clients = new RaceClients(context, test);
  }

  /** Returns whether all rounds have run. All clients are online afterwards. */
  *run(): Coroutine<boolean> {
    const { holds } = this.#context.simulator;
    const stopListening = holds.listen((step) => this.#onStep(step));
    try {
      yield* this.#plan.backlog > 0 ? this.#joinWithBacklog() : this.#holdEachStep();
      return true;
    } catch (error) {
      if (error instanceof Stalled) return false;
      throw error;
    } finally {
      stopListening();
      holds.listsTurns = false;
      this.#clients.joinAll();
    }
  }

  #onStep(step: ProgramStep): void {
    if (!['timer', 'thread', 'lock', 'turn', 'immediate'].includes(step.kind)) this.#lastStepUs = this.#nowUs;
    if (step.arrival !== undefined) this.#clients.onArrivalFrom(step.arrival.from);
    if (this.#listing !== undefined && isStepSince(this.#listing.event, step)) this.#listing.steps.push(step);
  }

  *#holdEachStep(): Coroutine {
    const { first, second } = this.#plan;
    for (const step of stepsToHold(yield* this.#runInSequence(), this.#plan)) {
      yield* this.#prepare(1);
      const withinUs = this.#arm(step);
      yield 1;
      this.#begin(first);
      if (yield* this.#awaitHold(withinUs)) {
        this.#begin(second);
        yield this.#heldForUs;
      }
      yield* this.#check();
    }
  }

  /** Returns the steps of the first operation. */
  *#runInSequence(): Coroutine<readonly ListedStep[]> {
    const { simulator, scenario } = this.#context;
    const { first, second } = this.#plan;
    yield* this.#prepare(1);
    yield* this.#watchLocks();
    const steps: ProgramStep[] = [];
    this.#listing = { event: simulator.events, steps };
    simulator.holds.listsTurns = true;
    const messageId = yield* this.#runAlone(first);
    simulator.holds.listsTurns = false;
    this.#listing = undefined;
    yield* this.#runAlone(second);
    yield* this.#check();
    const isQueue = scenario.guarantees.to === 'one';
    const client = this.#clients.nodeOf(first.client);
    const partner = this.#clients.nodeOf(second.client);
    return listSteps(steps, { client, partner, messageId, isQueue }, simulator);
  }

  /** Locks are steps only while a hold waits for one, so this hold waits for a step that never comes. */
  *#watchLocks(): Coroutine {
    const { nodesWithLocks } = this.#context.simulator.holds;
    const nodes = this.#servers.filter(({ id }) => nodesWithLocks.has(id)).map(({ name }) => name);
    if (!this.#plan.locks || nodes.length === 0) return;
    this.#arm({ kind: 'lock', nodes, nth: maxStepNumber });
    yield 1;
  }

  get #servers(): readonly SimNode[] {
    return this.#context.simulator.participants.filter(({ spec }) => spec.role !== 'client');
  }

  /** A backlog is expensive, so a single join is held at one step after the other. */
  *#joinWithBacklog(): Coroutine {
    const { first, second, backlog } = this.#plan;
    const nextStep = { kind: 'connection', nodes: this.#servers.map(({ name }) => name), nth: 1 } as const;
    yield* this.#runAlone(second);
    yield* this.#prepare(backlog);
    let withinUs = this.#arm(nextStep);
    yield 1;
    this.#begin(first);
    for (let count = 1; yield* this.#awaitHold(withinUs); count++) {
      this.#begin(second);
      yield Math.max(0, this.#heldForUs - 1);
      if (count === maxHoldsOfJoin || this.#clients.areServed) break;
      withinUs = this.#arm(nextStep);
      yield 1;
    }
    yield* this.#check();
  }

  /**
   * A client that is to join leaves, and misses some messages. The clients outside the race leave too, so that each of
   * the two may be the first or the last in its room.
   */
  *#prepare(missedCount: number): Coroutine {
    const { first, second, sender, offline } = this.#plan;
    const clients = this.#clients;
    const operations = [first, second];
    for (const { kind, client, room } of operations)
      if (kind === 'edit' || kind === 'delete') yield* this.#runAlone({ kind: 'send', client, room });
    if (!offline) return;
    const joins = operations.filter(isJoin);
    for (const { client } of joins) if (client !== sender) clients.leave(clients.nodeOf(client));
    if (joins.length > 0) {
      for (let count = 0; count < missedCount; count++) this.#begin({ kind: 'send', client: sender, room: first.room });
      yield* this.#settle();
    }
    const absent = joins.map(({ client }) => clients.nodeOf(client));
    const present = operations.map(({ client }) => clients.nodeOf(client)).filter((node) => !absent.includes(node));
    // Without a receiver, nothing would show a wrong delivery.
    const hasReceiver = operations.some(({ client }) => clients.receives(clients.nodeOf(client)));
    for (const node of hasReceiver ? this.#context.clients : absent) if (!present.includes(node)) clients.leave(node);
    yield restUs;
  }

  /**
   * Nobody sends until all have every message, because a later message can hide a lost wake-up. Then the absent
   * clients catch up, and one more message shows that all still listen.
   */
  *#check(): Coroutine {
    const { sender, first } = this.#plan;
    yield* this.#settle();
    this.#clients.joinAll();
    yield* this.#settle();
    yield* this.#runAlone({ kind: 'send', client: sender, room: first.room });
  }

  /** The hold outlasts the second operation, unless that is blocked. Returns for how long the hold waits for its step. */
  #arm({ kind, nodes, nth }: Pick<ListedStep, 'kind' | 'nodes' | 'nth'>): number {
    // A thread spreads its hold over many delays.
    const isOfThread = kind === 'thread' || kind === 'lock';
    const forUs = isOfThread ? maxHoldUs : Math.min(maxHoldUs, Math.max(minHoldUs, 2 * this.#longestUs));
    const within = minHoldUs + 3 * this.#longestUs;
    this.#context.nemesis.injectNow(
      completeAction({ verb: 'hold', target: nodes, 'waits-for': kind, step: nth, within, forUs }),
    );
    return within;
  }

  /** Returns false if the step has not come, because the operation has taken another path this time. */
  #awaitHold(withinUs: number): Coroutine<boolean> {
    return this.#waitFor(() => this.#heldForUs > 0, withinUs);
  }

  /** The rest of the current hold. */
  get #heldForUs(): number {
    return Math.max(0, this.#context.simulator.holds.endUs - this.#nowUs);
  }

  #begin(operation: RaceOperation) {
    this.#lastStepUs = this.#nowUs;
    return this.#clients.begin(operation);
  }

  *#runAlone(operation: RaceOperation) {
    const startUs = this.#nowUs;
    const messageId = this.#begin(operation);
    yield* this.#settle(() => {
      this.#longestUs = Math.max(this.#longestUs, this.#nowUs - startUs);
    });
    return messageId;
  }

  *#settle(onServed = () => {}): Coroutine {
    const clients = this.#clients;
    if (!(yield* this.#waitFor(() => clients.areServed, this.#context.scenario.heal.withinUs + maxHoldUs)))
      throw new Stalled();
    onServed();
    yield* this.#waitFor(() => this.#nowUs - this.#lastStepUs >= quietUs, maxQuietWaitUs);
    if (!clients.takeFailures()) return;
    yield this.#backoffUs;
    this.#backoffUs = Math.min(2 * this.#backoffUs, this.#context.scenario.limits.absenceUs, 64 * firstBackoffUs);
  }

  /** Polls at growing intervals. Returns whether the condition has become true within the limit. */
  *#waitFor(isMet: () => boolean, limitUs: number): Coroutine<boolean> {
    const startUs = this.#nowUs;
    while (!isMet()) {
      const waitedUs = this.#nowUs - startUs;
      if (waitedUs > limitUs) return false;
      yield Math.max(minPollUs, Math.floor(waitedUs / 20));
    }
    return true;
  }

  get #nowUs(): number {
    return this.#context.simulator.nowUs;
  }
}
