/**
 * Divides a recorded case into elements: faults with their choices, operations of clients, and decisions about packets,
 * disks, clocks and random numbers.
 */
import { type Case, isRecordedOperation, nameOfFault, type RecordedOperation } from '../../../scenario/index.ts';
import { type Decision, idOf, type PacketDecision, packetName } from '../../../simulator/random/index.ts';
import { recordedOperationsOf } from './edit.ts';

export interface CaseElement {
  /** `random` is a random choice that is not a fault, such as a latency. */
  readonly kind: 'fault' | 'operation' | 'random';
  /** Such as `loss`, `latency` or `broadcast`. Shrinking first tries to remove all decisions of a category together. */
  readonly category: string;
  /** Set if the element is a single random decision, or a few decisions about one packet. */
  readonly decision?: Decision;
  /** Unique in the case, and stable when other elements are removed. */
  readonly name: string;
}

/**
 * Maps each packet decision to its kind and category. A packet's decisions of one category are removed together, such
 * as its duplication and the latency of the duplicate.
 */
const packetElements: Readonly<Record<PacketDecision['what'], Pick<CaseElement, 'kind' | 'category'>>> = {
  loss: { kind: 'fault', category: 'loss' },
  latency: { kind: 'random', category: 'latency' },
  reorder: { kind: 'random', category: 'latency' },
  order: { kind: 'random', category: 'order' },
  straggle: { kind: 'fault', category: 'straggle' },
  corrupt: { kind: 'fault', category: 'corrupt' },
  'grey loss': { kind: 'fault', category: 'grey-loss' },
  'grey delay': { kind: 'random', category: 'grey-delay' },
  duplicate: { kind: 'fault', category: 'duplicate' },
  'copy 2 latency': { kind: 'fault', category: 'duplicate' },
  'copy 2 reorder': { kind: 'fault', category: 'duplicate' },
  'copy 2 corrupt': { kind: 'fault', category: 'duplicate' },
  'copy 2 order': { kind: 'fault', category: 'duplicate' },
};

/** The element that a decision belongs to. */
export function elementOf(decision: Decision): CaseElement {
  switch (decision.about) {
    case 'packet': {
      const { kind, category } = packetElements[decision.what];
      return { kind, category, decision, name: `${packetName(decision)} ${category}` };
    }
    case 'disk': {
      const kind = decision.what === 'latency' || decision.what === 'order' ? 'random' : 'fault';
      return { kind, category: `disk ${decision.what}`, decision, name: idOf(decision) };
    }
    default:
      return {
        kind: decision.about === 'clock' ? 'fault' : 'random',
        category: decision.about,
        decision,
        name: idOf(decision),
      };
  }
}

/** Stands for all random choices of a run. A case has this element if it has a seed. */
export const exactTiming: CaseElement = { kind: 'random', category: 'timing', name: 'the exact timing of this run' };

export function isChoice({ kind }: CaseElement): boolean {
  return kind === 'random';
}

/** Faults first, then operations, then decisions. */
export function elementsOf(given: Case): readonly CaseElement[] {
  const elements = new Map<string, CaseElement>();
  const add = (element: CaseElement) => {
    if (!elements.has(element.name)) elements.set(element.name, element);
  };
  for (const fault of given.faults) add({ kind: 'fault', category: 'action', name: nameOfFault(fault) });
  for (const action of recordedOperationsOf(given))
    add({ kind: 'operation', category: action.operation.kind, name: operationName(action) });
  for (const { decision } of given.pins) add(elementOf(decision));
  if (given.seed !== undefined) add(exactTiming);
  return [...elements.values()];
}

export function withoutElements(given: Case, removed: ReadonlySet<string>): Case {
  return {
    ...given,
    seed: removed.has(exactTiming.name) ? undefined : given.seed,
    faults: given.faults.filter((fault) => !removed.has(nameOfFault(fault))),
    operations: given.operations.filter(
      (action) => !(isRecordedOperation(action) && removed.has(operationName(action))),
    ),
    pins: given.pins.filter(({ decision }) => !removed.has(elementOf(decision).name)),
  };
}

/** Broadcasts, requests and reads are named by their ids. Other operations are named by their content and time. */
export function operationName({ atUs, node, operation }: RecordedOperation): string {
  switch (operation.kind) {
    case 'broadcast':
      return `${node} broadcast ${operation.room} ${operation.message.id}`;
    case 'join':
    case 'leave':
    case 'edit':
    case 'delete':
    case 'kick':
      return `${node} ${operation.kind} ${operation.room} ${operation.request}`;
    case 'read':
      return `${node} read ${operation.read}`;
    default:
      return `${node} ${JSON.stringify(operation)} at ${atUs}`;
  }
}
