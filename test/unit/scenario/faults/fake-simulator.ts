import type { LinkOutage, NodeId, Operation, Role } from '../../../../src/contract/index.ts';
import type { SimulatorControl } from '../../../../src/scenario/faults/control.ts';
import { FaultCounters } from '../../../../src/simulator/index.ts';
import { Decisions, type Override, type Schedule } from '../../../../src/simulator/random/index.ts';
import { overrideOf } from '../../../support/decisions.ts';

interface FakeNode {
  readonly id: NodeId;
  readonly name: string;
  readonly spec: { readonly role: Role; readonly shard?: number };
  state: 'up' | 'paused' | 'down';
  incarnation: number;
  retired: boolean;
  readonly runsOn: FakeNode;
}

/** A simulator that only records what faults do to it, and when. */
export class FakeSimulator implements SimulatorControl {
  readonly holds = { arm: () => {} };
  nowUs = 0;
  events = 0;
  runningHost: unknown;
  readonly crashPoints = { offer: () => undefined };
  readonly decisions: Decisions;
  readonly counters = new FaultCounters(() => 0);
  readonly nodes: readonly (FakeNode | undefined)[];
  readonly participants: readonly FakeNode[];
  readonly participantsAndUsers: readonly FakeNode[];
  readonly log: string[] = [];
  readonly #acts: { readonly atUs: number; readonly act: () => void }[] = [];

  /** Nodes by name: `s1`… are replicas of shard 1, `t1`… of shard 2, `g1`… gateways, `c1`… clients. */
  constructor(names: string, schedule: Schedule = { seed: '1', overrides: [] }) {
    this.decisions = new Decisions(schedule, { nameOf: String, record: true });
    const specs = new Map<string, FakeNode['spec']>([
      ['s', { role: 'replica', shard: 1 }],
      ['t', { role: 'replica', shard: 2 }],
      ['g', { role: 'gateway' }],
      ['c', { role: 'client' }],
    ]);
    this.nodes = [
      undefined,
      ...names.split(' ').map((name, index): FakeNode => {
        const spec = specs.get(name.charAt(0)) ?? { role: 'client' };
        return {
          id: index + 1,
          name,
          spec,
          state: 'up',
          incarnation: 1,
          retired: false,
          get runsOn() {
            return this;
          },
        };
      }),
    ];
    this.participants = this.nodes.filter((node) => node !== undefined);
    this.participantsAndUsers = this.participants;
  }

  named(name: string): FakeNode {
    return this.nodes.find((node) => node?.name === name) as FakeNode;
  }

  runUntil(untilUs: number): readonly string[] {
    for (;;) {
      const next = [...this.#acts].sort((a, b) => a.atUs - b.atUs)[0];
      if (next === undefined || next.atUs > untilUs) break;
      this.#acts.splice(this.#acts.indexOf(next), 1);
      this.nowUs = next.atUs;
      next.act();
    }
    this.nowUs = untilUs;
    return this.log;
  }

  schedule(atUs: number, act: () => void): void {
    if (atUs < this.nowUs) throw new Error(`${atUs} is before ${this.nowUs}`);
    this.#acts.push({ atUs, act });
  }

  beginCapacities(): void {}

  get hasMoreEventsNow(): boolean {
    return this.#acts.some(({ atUs }) => atUs === this.nowUs);
  }

  readonly nodeControl: SimulatorControl['nodeControl'] = {
    hasStates: false,
    mostDown: 0,
    signal: (id, name) => void this.#set(id, 'up', name),
    terminate: (id) => void this.#set(id, 'down', 'terminate'),
    upgrade: (id) => this.#note('upgrade', [id]),
    restartUpgraded: (id) => this.#note('upgrade', [id]),
    connectionsBetween: () => [],
    failHandler: (id) => this.#note('fail-handler', [id]),
    resetConnection: (id) => this.#note('reset', [id]),
    crash: (id) => void this.#set(id, 'down', 'crash'),
    restart: (id) => {
      if (this.nodes[id]?.retired !== true) this.#set(id, 'up', 'restart').incarnation++;
    },
    powerLoss: (ids) => {
      this.#note('power-loss', ids);
      for (const id of ids) (this.nodes[id] as FakeNode).state = 'down';
    },
    pause: (id) => void this.#set(id, 'paused', 'pause'),
    resume: (id) => void this.#set(id, 'up', 'resume'),
    slowDown: (id, how, costUs) => this.#note(costUs === undefined ? how : `${how} at ${costUs}`, [id]),
    endSlowdown: (id, how) => this.#note(`no more ${how}`, [id]),
    retire: (id) => {
      this.#note('retire', [id]);
      (this.nodes[id] as FakeNode).retired = true;
    },
    wipe: (id) => {
      this.#set(id, 'down', 'wipe').retired = true;
    },
  };

  readonly tabs: SimulatorControl['tabs'] = {
    begin: (id, fault) => this.#note(fault, [id]),
    end: (id) => this.#note('end of the tab fault', [id]),
  };

  readonly clocks: SimulatorControl['clocks'] = {
    step: (id, byUs) => this.#note(`step by ${byUs}`, [id]),
    freeze: (id, clock) => this.#note(`freeze ${clock}`, [id]),
    unfreeze: (id, clock) => this.#note(`thaw ${clock}`, [id]),
  };

  readonly links: SimulatorControl['links'] = {
    hasMetTraffic: () => false,
    cut: (from, to) => ({ kind: 'cut', ...this.#trouble('cut', from, to) }),
    clog: (from, to) => ({ kind: 'clog', held: [], ...this.#trouble('clog', from, to) }),
    grey: (from, to, strength) => ({ kind: 'grey', ...strength, ...this.#trouble('grey', from, to) }),
    end: ({ from, to }) => {
      this.log.push(`${this.nowUs} restore ${this.#names([...from])} > ${this.#names([...to])}`);
    },
  };

  readonly stalled = new Set<NodeId>();
  readonly full = new Set<NodeId>();
  /**
   * By node, its files with their sizes in bytes. The last four bytes are the latest sync. A copy
   * of a file contains the time at which it was taken, in units of 100 µs.
   */
  readonly files = new Map<NodeId, ReadonlyMap<string, number>>();

  readonly disks: SimulatorControl['disks'] = {
    stall: (id) => void this.#disk('stall', id, this.stalled.add(id)),
    resume: (id) => void this.#disk('go on', id, this.stalled.delete(id)),
    setFull: (id) => void this.#disk('full', id, this.full.add(id)),
    clearFull: (id) => void this.#disk('room', id, this.full.delete(id)),
    failNext: (id, { operation, mode }) => {
      this.#disk(`fail ${operation} in mode ${mode} on`, id);
      return () => this.#disk('cancel', id);
    },
    isStalled: (id) => this.stalled.has(id),
    isWriting: () => false,
    isFull: (id) => this.full.has(id),
    files: (id) => [...(this.files.get(id)?.keys() ?? [])],
    rottableBytes: (id, { file, excludesLastBatch }) =>
      (this.files.get(id)?.get(file) ?? 0) - (excludesLastBatch ? 4 : 0),
    rot: (id, { file }, nth, bits) => void this.#disk(`rot ${file} ${nth} ${bits} of`, id),
  };

  #disk(what: string, id: NodeId, _changed?: unknown): void {
    this.#note(what, [id]);
  }

  perform(id: NodeId, operation: Operation): boolean {
    if (this.nodes[id]?.state !== 'up') return false;
    this.#note(operation.kind, [id]);
    return true;
  }

  #set(id: NodeId, state: FakeNode['state'], verb: string): FakeNode {
    const node = this.nodes[id] as FakeNode;
    this.#note(verb, [id]);
    node.state = state;
    return node;
  }

  #trouble(verb: string, from: readonly NodeId[], to: readonly NodeId[]): LinkOutage {
    this.log.push(`${this.nowUs} ${verb} ${this.#names(from)} > ${this.#names(to)}`);
    return { from: new Set(from), to: new Set(to) };
  }

  #note(verb: string, ids: readonly NodeId[]): void {
    this.log.push(`${this.nowUs} ${verb} ${this.#names(ids)}`);
  }

  #names(ids: readonly NodeId[]): string {
    return ids.map((id) => this.nodes[id]?.name).join(' ');
  }
}

/** Without a seed, and with these overrides. */
export function byHand(taken: readonly (readonly [at: string, value: number])[]): Schedule {
  return { seed: undefined, overrides: taken.map(([id, value]): Override => overrideOf(id, value)) };
}
