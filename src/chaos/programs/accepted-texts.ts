/**
 * Keeps drawn messages within what the service accepts. A service may refuse a large message with an error, by closing
 * the connection or in silence, and a client may retry it for ever. In a run with faults that looks like a bug, so a
 * run without faults measures the limit, when a seed first needs it.
 */

import { itemAt, lastOf } from '../../base/lists.ts';
import { getOrCreate } from '../../base/maps.ts';
import type { Message } from '../../contract/index.ts';
import { execute } from '../../run/execution.ts';
import { clientName, type PlannedOperation, type WorkloadPlan } from '../../scenario/index.ts';
import type { Simulator, TraceEntry } from '../../simulator/index.ts';
import { scheduleOfSeed } from '../../simulator/random/index.ts';
import { formatSize, readQuantity, size } from '../../values/units.ts';
import { type ChaosInput, isStated } from '../input.ts';
import type { ScenarioFragment } from '../random-stream.ts';
import type { ProgramProfile } from './profile.ts';

type Alphabet = WorkloadPlan['alphabet'];

/** Every service must accept this size. */
const smallBytes = 200;
/** Just below common limits. */
const trialSizes = [smallBytes, 900, 3_600, 15_000, 60_000, 100_000, 240_000, 1_000_000, 2_000_000, 4 * 1_048_576];
/** Megabytes cost seconds, so the trials go beyond this only as far as a seed needs. */
const cheapBytes = 100_000;
const trialGapUs = 2_000_000;

interface Trials {
  /** The largest size that the service has not refused. 0 if it has refused all. */
  readonly maxBytes: number;
  /** Whether the first message reached other clients unchanged. */
  readonly isCarried: boolean;
}

const measured = new WeakMap<ProgramProfile, Map<string, Trials>>();

/** Lowers drawn sizes to the service's limit. Drops line breaks if they do not arrive, as in a protocol of lines. */
export function withAcceptedTexts(input: ChaosInput, profile: ProgramProfile, drawn: ScenarioFragment) {
  const cache = measured.get(profile) ?? new Map<string, Trials>();
  measured.set(profile, cache);
  const trialsOf = (alphabet: Alphabet, upTo = cheapBytes) =>
    getOrCreate(cache, `${alphabet} ${upTo}`, () => runTrials(input, profile, alphabet, upTo));
  const stated = (input.data.workload ?? {}) as ScenarioFragment;
  const workload = { ...(drawn.workload as ScenarioFragment) };
  if (!('alphabet' in stated) && workload.alphabet === 'multiline' && !trialsOf('multiline').isCarried)
    workload.alphabet = 'punctuation';
  const alphabet = (stated.alphabet ?? workload.alphabet ?? 'ascii') as Alphabet;
  const safeBytes = Math.max(smallBytes, input.scenario.workload.sizeBytes.min);
  const operations = (drawn.operations as readonly ScenarioFragment[]).map((operation) => {
    const wanted = readQuantity(size, operation.size);
    if (!('value' in wanted) || wanted.value <= safeBytes) return operation;
    // Escapes make the limit depend on the alphabet. Most services have no limit, and need only one run.
    const upTo = trialSizes.find((bytes) => bytes >= Math.max(cheapBytes, wanted.value)) ?? size.max;
    const harshest = trialsOf((stated.alphabet ?? 'multiline') as Alphabet, upTo);
    const { maxBytes } = harshest.maxBytes >= wanted.value ? harshest : trialsOf(alphabet, upTo);
    return { ...operation, size: formatSize(Math.max(safeBytes, Math.min(wanted.value, maxBytes))) };
  });
  return { ...drawn, workload, operations };
}

/**
 * Sends ever larger messages, until one is neither confirmed nor delivered to another client. A violation or the exit
 * of a server is no refusal: the search shall find it.
 */
function runTrials(input: ChaosInput, { nodes }: ProgramProfile, alphabet: Alphabet, upTo: number): Trials {
  const { scenario, data } = input;
  const { senders, sizeBytes } = scenario.workload;
  const { name: room = '', members = [] } = scenario.topology.rooms[0] ?? {};
  const sender = members
    .filter((client) => typeof senders === 'string' || senders.includes(client))
    .map((client) => clientName(client, scenario.programs))
    .find((client) => nodes.some(({ name, handledRequests }) => name === client && handledRequests.has('broadcast')));
  if (sender === undefined) return { maxBytes: size.max, isCarried: false };
  const hasLimit = isStated(data, 'workload', 'size');
  const allSizes = hasLimit ? [...trialSizes.filter((bytes) => bytes < sizeBytes.max), sizeBytes.max] : trialSizes;
  const sizes = allSizes.filter((bytes) => bytes <= upTo);
  const operations = sizes.map((bytes, nth): PlannedOperation => {
    // The margin is for longer ids, and for texts that need more escapes.
    const withMargin = hasLimit && bytes === sizeBytes.max ? bytes : Math.floor(1.02 * bytes);
    const operation = { kind: 'broadcast', room, text: '', sizeBytes: withMargin } as const;
    return { atUs: trialGapUs / 2 + nth * trialGapUs, node: sender, operation };
  });
  const sent: Message[] = [];
  const firstCopies: Message[] = [];
  let acceptedCount = 0;
  let simulator: Simulator;
  const record = ({ what, name, node, detail }: TraceEntry) => {
    if (what === 'heal' || (what === 'operation' && acceptedCount < sent.length)) simulator.stop();
    else if (what === 'operation' && detail.kind === 'broadcast') sent.push(detail.message);
    const id = sent.at(-1)?.id;
    const isDelivery = what === 'observe' && name === 'delivered' && simulator.node(node).name !== sender;
    if (isDelivery && sent.length === 1) firstCopies.push(detail[2]);
    const isConfirmed = what === 'observe' && name === 'outcome' && detail[1] === id && detail[2] === 'accepted';
    const hasExited = what === 'exit-reason' && simulator.node(node).spec.role !== 'client';
    if (isConfirmed || hasExited || (isDelivery && detail[2].id === id)) acceptedCount = sent.length;
  };
  const workload = { ...scenario.workload, broadcasts: 0, reads: 0, membership: 0, alphabet };
  const { checker } = execute(
    {
      ...input,
      scenario: { ...scenario, chaos: undefined, workload, operations, faults: [] },
      schedule: { ...scheduleOfSeed('trials'), healAtUs: lastOf(operations).atUs + trialGapUs },
      keepGoing: false,
    },
    { tracer: { record }, onStart: (execution) => (simulator = execution.simulator) },
  );
  return {
    maxBytes: sizes[(checker.hasViolation ? sent.length : acceptedCount) - 1] ?? 0,
    isCarried:
      firstCopies.length > 0 && firstCopies.every(({ bytes }) => Buffer.compare(bytes, itemAt(sent, 0).bytes) === 0),
  };
}
