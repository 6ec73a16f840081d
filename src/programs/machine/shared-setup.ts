/**
 * The `setup` of a client library, which all client programs of a run share. tutti learns only from a running program
 * whether it defines one. So a login waits until each client program has told that, and then for the result.
 */
import type { NodeId, RoomId } from '../../contract/index.ts';
import type { ClientSetup, SetupState } from '../../simulator/index.ts';
import type { UserRequest } from './user-messages.ts';

export class SharedSetup implements ClientSetup {
  state: SetupState = { name: 'undecided' };
  readonly names: readonly string[];
  readonly #rooms: readonly RoomId[];
  /** The programs that may define it, in the scenario's order. */
  readonly #candidates: readonly string[];
  readonly #untold: Set<string>;
  /** By program, its first machine that has offered a setup. */
  readonly #offers = new Map<string, NodeId>();
  #isRequested = false;
  #result: unknown;
  hasWaitingClient = false;

  constructor(candidates: readonly string[], names: readonly string[], rooms: readonly RoomId[]) {
    this.#candidates = candidates;
    this.#untold = new Set(candidates);
    this.names = names;
    this.#rooms = rooms;
  }

  /** Whether a process that starts now must wait for the request `start`, even without a setup of its own. */
  concerns(program: string): boolean {
    if (this.state.name === 'undecided') return this.#candidates.some((other) => other !== program);
    return this.state.name !== 'none';
  }

  /** Returns false if the run has no setup, and can no longer have this one. */
  offer(program: string, node: NodeId): boolean {
    if (!this.#offers.has(program)) this.#offers.set(program, node);
    return this.state.name !== 'none';
  }

  /** The program has made its offer, or will make none. */
  onTold(program: string): void {
    this.#untold.delete(program);
    if (this.#untold.size === 0) this.decide();
  }

  decide(): void {
    if (this.state.name !== 'undecided') return;
    const rankOf = (program: string) => [...this.#candidates, program].indexOf(program);
    const [first] = [...this.#offers].sort(([one], [other]) => rankOf(one) - rankOf(other));
    this.state = first === undefined ? { name: 'none' } : { name: 'due', program: first[0], node: first[1] };
  }

  begin(): void {
    if (!('node' in this.state)) return;
    this.state = { ...this.state, name: 'running' };
    this.#isRequested = false;
  }

  release(): void {
    if (this.state.name === 'succeeded') this.state = { ...this.state, name: 'done' };
  }

  /** The next request for a process that waits. `start` is the last one. */
  takeRequest(node: NodeId): UserRequest | undefined {
    const { state } = this;
    if (state.name === 'none' || state.name === 'done') return { kind: 'start', setup: this.#result };
    this.hasWaitingClient = true;
    if (state.name !== 'running' || state.node !== node || this.#isRequested) return undefined;
    this.#isRequested = true;
    return { kind: 'setup', names: this.names, rooms: this.#rooms };
  }

  /** Without an `error` it has succeeded. Does nothing unless the setup runs on this node. */
  onEnd(node: NodeId, { result, error }: { readonly result?: unknown; readonly error?: string | undefined }): void {
    if (this.state.name !== 'running' || this.state.node !== node) return;
    this.#result = result;
    this.state = error === undefined ? { ...this.state, name: 'succeeded' } : { ...this.state, name: 'failed', error };
  }
}
