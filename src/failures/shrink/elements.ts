/**
 * Divides a schedule into elements: faults with their decisions, operations of clients, and decisions about packets,
 * disks, clocks and random numbers.
 */
import { isBurstMessage, type Schedule } from '../../simulator/random/index.ts';

export interface ScheduleElement {
  /** `random` is a choice that is no fault, such as a latency. */
  readonly kind: 'fault' | 'operation' | 'random';
  /** Elements of a category are first removed together: `loss`, `latency`, `crash-replica`, `broadcast`. */
  readonly category: string;
  /** For packets: `c1>s1`. */
  readonly link: string | undefined;
  /** Unique in the schedule, and stable when other elements are removed. */
  readonly name: string;
}

/**
 * Groups the decisions about one packet: a duplicate (`copy 2`) and its latency are one element. `decisionKind` is the
 * end of a decision's id, such as `loss` in `send s1>s3 append #1 loss`.
 */
function packetElement(decisionKind: string): {
  readonly category: string;
  readonly kind: ScheduleElement['kind'];
} {
  if (decisionKind === 'duplicate' || decisionKind.startsWith('copy 2'))
    return { category: 'duplicate', kind: 'fault' };
  if (decisionKind === 'latency' || decisionKind === 'reorder') return { category: 'latency', kind: 'random' };
  if (decisionKind === 'grey delay' || decisionKind === 'order')
    return { category: decisionKind.replace(' ', '-'), kind: 'random' };
  return { category: decisionKind.replaceAll(' ', '-'), kind: 'fault' };
}

/** The element that a decision belongs to. Undefined for a `fault` id that names no single fault. */
export function elementOf(decisionId: string): ScheduleElement | undefined {
  const [first = ''] = decisionId.split(' ', 1);
  switch (first) {
    case 'fault': {
      if (isBurstMessage(decisionId))
        return { kind: 'operation', category: 'broadcast', link: undefined, name: decisionId };
      const [, name, rule] = /^fault ((\S+) #\d+) /.exec(decisionId) ?? [];
      return name === undefined ? undefined : { kind: 'fault', category: rule ?? '', link: undefined, name };
    }
    case 'send': {
      const [, packet, link, decisionKind = ''] = /^(send (\S+) .*(?:#\d+|\*)) ([^#*]+)$/.exec(decisionId) ?? [];
      const { category, kind } = packetElement(decisionKind);
      return { kind, category: category, link, name: `${packet} ${category}` };
    }
    case 'clock':
      return { kind: 'fault', category: 'clock', link: undefined, name: decisionId };
    // `random` and `kernel` are random numbers for protocols and for the kernel. `probe` and `read-back` pick a client.
    case 'random':
    case 'kernel':
    case 'probe':
    case 'read-back':
      return { kind: 'random', category: first, link: undefined, name: decisionId };
    case 'heal':
    case 'timer':
      return { kind: 'random', category: first, link: undefined, name: decisionId };
    default: {
      // Disk operations: `sync s2 log #5 latency`, `write s2 log #7 sector 1 kept` (at a power loss).
      const decisionKind = /#[\d*]+ ([^#]+)$/.exec(decisionId)?.[1] ?? '';
      const kind = decisionKind === 'latency' || decisionKind === 'order' ? 'random' : 'fault';
      return {
        kind,
        category: `disk ${decisionKind.replace(/ sector (\d+|\*)/, '')}`,
        link: undefined,
        name: decisionId,
      };
    }
  }
}

/** Whether this names a fault that only makes clients send messages. Each of those is an operation. */
export function isBurst(fault: string): boolean {
  return fault.startsWith('burst-');
}

/** Faults first, then operations, then decisions. */
export function elementsOf({ faults = [], operations = [], overrides }: Schedule): readonly ScheduleElement[] {
  const elements = new Map<string, ScheduleElement>();
  const add = (element: ScheduleElement) => {
    if (!elements.has(element.name)) elements.set(element.name, element);
  };
  for (const { fault } of faults)
    add({ kind: 'fault', category: fault.replace(/ #\d+$/, ''), link: undefined, name: fault });
  for (const operation of operations) {
    add({ kind: 'operation', category: operation.operation.kind, link: undefined, name: operationName(operation) });
  }
  for (const { decision } of overrides) {
    const element = elementOf(decision);
    if (element !== undefined) add(element);
  }
  return [...elements.values()];
}

export function countFaultsAndOperations(schedule: Schedule): number {
  return elementsOf(schedule).filter(({ kind }) => kind !== 'random').length;
}

/** Removes elements with all decisions about them. */
export function withoutElements(schedule: Schedule, removed: ReadonlySet<string>): Schedule {
  const { faults, operations, overrides, ...rest } = schedule;
  return {
    ...rest,
    overrides: overrides.filter(({ decision }) => !removed.has(elementOf(decision)?.name ?? '')),
    ...(faults && { faults: faults.filter(({ fault }) => !removed.has(fault)) }),
    ...(operations && { operations: operations.filter((operation) => !removed.has(operationName(operation))) }),
  };
}

/** `message.id`, `request` and `read` are ids. Other operations share a name only if equal and simultaneous. */
export function operationName({ atUs, node, operation }: NonNullable<Schedule['operations']>[number]): string {
  switch (operation.kind) {
    case 'broadcast':
      return `${node} broadcast ${operation.room} ${operation.message.id}`;
    case 'join':
    case 'leave':
      return `${node} ${operation.kind} ${operation.room} ${operation.request}`;
    case 'read':
      return `${node} read ${operation.read}`;
    default:
      return `${node} ${JSON.stringify(operation)} at ${atUs}`;
  }
}
