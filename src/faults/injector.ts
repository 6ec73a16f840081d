/**
 * Injects single faults into a running simulator, and undoes each after its duration. Ending a fault undoes only the
 * changes of that fault.
 */
import type { NodeId } from '../contract/index.ts';
import type { EventPattern, FaultAction, SwizzleAction, Target } from '../scenario/types.ts';
import type { TraceEntry } from '../simulator/index.ts';
import { ClientInjector, type SendMessage } from './kinds/client.ts';
import { ClockInjector } from './kinds/clock.ts';
import {
  type BadCopyBudget,
  type ClusterView,
  FaultContext,
  type Injectors,
  type SimulatorControl,
} from './kinds/context.ts';
import { DiskInjector } from './kinds/disk.ts';
import { LinkInjector } from './kinds/link.ts';
import { NodeInjector, SlowdownInjector } from './kinds/node.ts';
import { ProgramInjector } from './kinds/program.ts';

export interface FaultInjectorOptions {
  readonly simulator: SimulatorControl;
  readonly cluster: ClusterView;
  readonly badCopies: BadCopyBudget;
  readonly sendMessage?: SendMessage | undefined;
  readonly nodesByRegion: ReadonlyMap<string, readonly NodeId[]>;
}

export class FaultInjector {
  readonly #context: FaultContext;
  readonly #links: LinkInjector;
  readonly #clients: ClientInjector;
  readonly #injectors: Injectors<Exclude<FaultAction, SwizzleAction>>;

  constructor({ simulator, cluster, badCopies, nodesByRegion, sendMessage = () => undefined }: FaultInjectorOptions) {
    this.#context = new FaultContext(simulator, cluster, nodesByRegion);
    this.#links = new LinkInjector(this.#context);
    this.#clients = new ClientInjector(this.#context, sendMessage);
    this.#injectors = {
      ...new NodeInjector(this.#context).injectors,
      ...new ProgramInjector(this.#context).injectors,
      ...new SlowdownInjector(this.#context).injectors,
      ...new DiskInjector(this.#context, badCopies).injectors,
      ...new ClockInjector(this.#context).injectors,
      ...this.#clients.injectors,
      ...this.#links.injectors,
    };
  }

  /** Clients that a fault has disconnected, except those that have restarted since: a restart reconnects a client. */
  get disconnected(): readonly NodeId[] {
    return this.#clients.disconnected;
  }

  /** From now on no fault ends by itself. */
  freeze(): void {
    this.#context.freeze();
  }

  /** A fault may end on this event. */
  onEvent(entry: TraceEntry): void {
    this.#context.onEvent(entry);
  }

  /** Whether the event that a fault waited for has happened. */
  hasOccurred(pattern: EventPattern): boolean {
    return this.#context.hasOccurred(pattern);
  }

  matchesTarget(target: Target, node: NodeId): boolean {
    return this.#context.targets.matchesTarget(target, node);
  }

  /**
   * Injects a fault, and returns false if no node fits its target. `decisionId` prefixes the ids of its decisions.
   * `eventNode` is the node of the event that triggered the fault, or 0. `onInjected` is called when the fault begins:
   * for a swizzle that may be later, or never if `freeze` comes first.
   */
  inject(action: FaultAction, decisionId: string, eventNode: NodeId, onInjected: () => void): boolean {
    this.#context.targets.eventNode = eventNode;
    if (action.verb === 'swizzle') return this.#links.swizzle(action, decisionId, onInjected);
    const inject = this.#injectors[action.verb] as (action: FaultAction, decisionId: string) => boolean;
    const isInjected = inject(action, decisionId);
    if (isInjected) onInjected();
    return isInjected;
  }
}
