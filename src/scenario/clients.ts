/**
 * Converts between client names and client numbers. A scenario file uses names. Rooms and the workload use numbers from
 * 1, so that a run with 100,000 clients need not store a name for each.
 */
import { itemAt } from '../base/lists.ts';
import { joinShortened, scalar } from './values/fields.ts';
import { clientPattern } from './values/targets.ts';
import { didYouMean, quoteValue } from './values/wording.ts';

/** The programs of a scenario; undefined for a protocol. */
type Programs =
  | readonly {
      readonly nodes: readonly string[];
      readonly clients: readonly string[];
      readonly devices?: number | undefined;
    }[]
  | undefined;

interface Numbering {
  readonly names: readonly string[];
  readonly numbers: ReadonlyMap<string, number>;
}

const numberings = new WeakMap<NonNullable<Programs>, Numbering>();

const namePattern = /^[a-z][a-z0-9-]*$/;

export function clientSchema() {
  return scalar<string>(
    (value) =>
      typeof value === 'string' && namePattern.test(value)
        ? { value }
        : { problem: `expected a client, found ${quoteValue(value)}`, remedy: 'write its name, such as c1' },
    { type: 'string', pattern: namePattern.source },
  );
}

export function clientName(number: number, programs: Programs): string {
  return programs === undefined ? `c${number}` : itemAt(numberingOf(programs).names, number - 1);
}

/** Returns the client's number, counted from 1, or Infinity if no client has this name. */
export function clientNumber(name: string, programs: Programs): number {
  if (programs !== undefined) return numberingOf(programs).numbers.get(name) ?? Number.POSITIVE_INFINITY;
  return clientPattern.test(name) ? Number(name.slice(1)) : Number.POSITIVE_INFINITY;
}

/**
 * Returns all clients (devices) that belong to the same user as this client. The user is named after the first of them.
 */
export function devicesOf(name: string, programs: Programs): readonly string[] {
  const { clients = [name], devices = 1 } = programs?.find((program) => program.clients.includes(name)) ?? {};
  const first = clients.indexOf(name) - (clients.indexOf(name) % devices);
  return clients.slice(first, first + devices);
}

/** Counts the instances of all client programs. An instance that hosts several virtual users counts once. */
export function clientInstancesOf(programs: Programs = []): number {
  return programs.reduce((sum, { nodes, clients }) => sum + Math.min(nodes.length, clients.length), 0);
}

/** The most clients that a case can have. A protocol makes as many as the case needs. */
export function maxClientsOf(programs: Programs): number {
  return programs?.reduce((sum, { clients }) => sum + clients.length, 0) ?? Number.POSITIVE_INFINITY;
}

/** Builds the error for an unknown client name. `clients` is the value of `topology.clients`. */
export function unknownClient(name: string, clients: number, programs: Programs) {
  const known = numberingOf(programs ?? []).names.slice(0, clients);
  const names = programs === undefined ? `c1 to c${clients}` : joinShortened(known);
  return {
    problem: `there is no client ${name}${didYouMean(name, known)}`,
    remedy: clients === 0 ? 'topology.clients is 0' : `topology.clients is ${clients}: ${names}`,
  };
}

/**
 * Numbers the clients: first one client for each instance of each program, then the remaining virtual users. With this
 * order, a small `topology.clients` drops virtual users before it drops a program.
 */
function numberingOf(programs: NonNullable<Programs>): Numbering {
  const known = numberings.get(programs);
  if (known !== undefined) return known;
  const instances = programs.flatMap(({ nodes, clients }) => clients.slice(0, nodes.length));
  const names = instances.concat(...programs.map(({ nodes, clients }) => clients.slice(nodes.length)));
  const numbering = { names, numbers: new Map(names.map((name, index) => [name, index + 1])) };
  numberings.set(programs, numbering);
  return numbering;
}
