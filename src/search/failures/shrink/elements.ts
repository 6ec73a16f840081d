/**
 * Divides a schedule into elements: faults with their decisions, operations of clients, and decisions about packets,
 * disks, clocks and random numbers.
 */
import {
  type Decision,
  type FaultDecision,
  type FaultId,
  faultName,
  idOf,
  type PacketDecision,
  packetName,
  ruleName,
  type Schedule,
} from '../../../simulator/random/index.ts';

export interface ScheduleElement {
  /** `random` is a random choice that is not a fault, such as a latency. */
  readonly kind: 'fault' | 'operation' | 'random';
  /** Such as `loss`, `latency` or `broadcast`. Shrinking first tries to remove all decisions of a category together. */
  readonly category: string;
  /** Set if the element is a fault that a rule of the scenario injected. */
  readonly fault?: FaultId;
  /** Set if the element is a single random decision, or a few decisions about one packet. */
  readonly decision?: Decision;
  /** Unique in the schedule, and stable when other elements are removed. */
  readonly name: string;
}

/**
 * Maps each packet decision to its kind and category. A packet's decisions of one category are removed together, such
 * as its duplication and the latency of the duplicate.
 */
const packetElements: Readonly<Record<PacketDecision['what'], Pick<ScheduleElement, 'kind' | 'category'>>> = {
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
export function elementOf(decision: Decision): ScheduleElement {
  switch (decision.about) {
    case 'fault':
      return elementOfFault(decision.fault);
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

function elementOfFault(fault: FaultId): ScheduleElement {
  return { kind: 'fault', category: ruleName(fault), fault, name: faultName(fault) };
}

export function isChoice({ kind }: ScheduleElement): boolean {
  return kind === 'random';
}

/** Whether the decision is the length of a fault: `lasts`, `lasts r1` or `r1 lasts`. */
export function isLength({ what }: FaultDecision): boolean {
  return what.split(' ').includes('lasts');
}

/** The number of faults and operations. */
export function sizeOf(elements: readonly ScheduleElement[]): number {
  return elements.filter((element) => !isChoice(element)).length;
}

/** Faults first, then operations, then decisions. */
export function elementsOf({ faults = [], operations = [], overrides }: Schedule): readonly ScheduleElement[] {
  const elements = new Map<string, ScheduleElement>();
  const add = (element: ScheduleElement) => {
    if (!elements.has(element.name)) elements.set(element.name, element);
  };
  for (const { fault } of faults) add(elementOfFault(fault));
  for (const operation of operations) {
    add({ kind: 'operation', category: operation.operation.kind, name: operationName(operation) });
  }
  for (const { decision } of overrides) add(elementOf(decision));
  return [...elements.values()];
}

/** Removes elements with all decisions about them. */
export function withoutElements(schedule: Schedule, removed: ReadonlySet<string>): Schedule {
  const { faults, operations, overrides, ...rest } = schedule;
  return {
    ...rest,
    overrides: overrides.filter(({ decision }) => !removed.has(elementOf(decision).name)),
    ...(faults && { faults: faults.filter(({ fault }) => !removed.has(faultName(fault))) }),
    ...(operations && { operations: operations.filter((operation) => !removed.has(operationName(operation))) }),
  };
}

/** Broadcasts, requests and reads are named by their ids. Other operations are named by their content and time. */
export function operationName({ atUs, node, operation }: NonNullable<Schedule['operations']>[number]): string {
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
