/** All replicas of a shard, on wires that lose nothing but what a test cuts; packets take no time. */
import type { NodeId } from '../../../../src/contract/index.ts';
import { type Given, Subject } from './subject.ts';

const stepUs = 1_000;

export class Group {
  readonly #subjects: ReadonlyMap<NodeId, Subject>;
  /** Nobody hears these, and they hear nobody. */
  readonly isolated = new Set<NodeId>();

  /** The replicas 1 to `count`; `voters` are some of them. */
  constructor(count: number, given: Omit<Given, 'id'>) {
    const replicas = Array.from({ length: count }, (_, nth) => nth + 1);
    this.#subjects = new Map(replicas.map((id) => [id, new Subject({ ...given, id, replicas })]));
  }

  at(id: NodeId): Subject {
    return this.#subjects.get(id)!;
  }

  run(us: number): this {
    for (let left = us; left > 0; left -= stepUs) {
      for (const subject of this.#subjects.values()) subject.wait(stepUs);
      this.#deliver();
    }
    return this;
  }

  /** Makes this one the leader. */
  led(id: NodeId): this {
    this.command(id, 'lead');
    for (let wait = 0; this.leader !== id; wait++) {
      if (wait > 100) throw new Error(`${id} does not come to lead`);
      this.run(20 * stepUs);
      if (wait % 10 === 9) this.command(id, 'lead');
    }
    return this;
  }

  command(id: NodeId, name: string, told: Readonly<Record<string, string>> = {}): this {
    this.at(id).perform({ kind: 'command', name, arguments: told });
    return this;
  }

  /** Who leads in the highest term; 0 before anybody does. */
  get leader(): NodeId {
    let leader = 0;
    let highest = 0;
    for (const [id, { led }] of this.#subjects) {
      const term = led.at(-1) ?? 0;
      if (term <= highest) continue;
      leader = id;
      highest = term;
    }
    return leader;
  }

  #deliver(): void {
    for (let isQuiet = false; !isQuiet; ) {
      isQuiet = true;
      for (const [from, subject] of this.#subjects) {
        for (const { to, packet } of subject.host.sent.splice(0)) {
          isQuiet = false;
          if (from === to || !(this.isolated.has(from) || this.isolated.has(to))) {
            this.#subjects.get(to)?.receive(from, packet);
          }
        }
      }
    }
  }
}
