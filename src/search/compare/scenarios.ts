/**
 * The scenarios of a comparison. All protocols get the same nodes, workload, models and claims, whatever they declare.
 * Only a failure detector is the protocol's own: it keeps that under crash-stop, the one model that can have it.
 */
import { readText } from '../../base/files/read.ts';
import { shippedPath } from '../../base/installation/shipped-files.ts';
import { guaranteeValues, type Model, type StatedGuarantees } from '../../contract/index.ts';
import type { Claim } from '../../judge/claims.ts';
import { InputError } from '../../scenario/errors.ts';
import type { ExploredScenario } from '../explore.ts';
import { type ChosenProtocol, prepare } from '../load/prepare.ts';

/** A protocol to compare. Each candidate is one row of the comparison table. */
export interface ComparedProtocol {
  /** Unique among the candidates, and usable in a file name. */
  readonly name: string;
  readonly chosen: ChosenProtocol;
  readonly mutant: string | undefined;
}

/** The fault models under which protocols are compared, from the mildest to the harshest. */
export const comparedModels = [
  { name: 'no-failures', links: 'reliable', failures: 'none' },
  { name: 'crash-stop', links: 'reliable', failures: 'crash-stop', faulty: 'minority' },
  { name: 'crash-recovery', links: 'fair-loss', failures: 'crash-recovery', detector: 'none', faulty: 'all' },
] as const satisfies readonly (Partial<Model> & { readonly name: string })[];

export type ComparedModel = (typeof comparedModels)[number];

/** The scenario that a comparison's failure files name. It has only a topology, and they name their protocol themselves. */
export const systemFile = shippedPath('scenarios/protocols/compared-system.json');

const { topology }: { readonly topology: object } = JSON.parse(readText(systemFile));

/** The weakest guarantees with these claims. They always include `reliable`. */
function guaranteesOf(claims: readonly Claim[]): StatedGuarantees {
  const order = guaranteeValues.order.filter((claim) => claims.includes(claim));
  return {
    delivery: claims.includes('exactly-once') ? 'exactly-once' : 'at-least-once',
    order: order.length > 0 ? order : 'none',
    uniform: claims.includes('uniform'),
    persisted: claims.includes('persisted'),
    to: 'members',
  };
}

/** @throws InputError for a value of `--set` that would change the meaning of the table's rows, columns or marks. */
export function rejectFixedKeys(set: readonly string[]): void {
  const fixed = set.find((each) =>
    /^(model=|(model\.failures|guarantees|protocol|mutant|expect|known)[.=])/.test(each),
  );
  if (fixed === undefined) return;
  const remedy = 'use --set only for other keys, such as model.links, or use tutti explore instead';
  throw InputError.of(`--set ${fixed}`, 'tutti compare chooses this key itself', remedy);
}

/** Builds the scenario for random runs under this fault model. @throws InputError for an invalid `--set` value. */
export function scenarioUnder(
  { name, ...model }: ComparedModel,
  candidate: ComparedProtocol,
  set: readonly string[],
  claims: readonly Claim[],
): ExploredScenario {
  const data = {
    name,
    topology,
    guarantees: guaranteesOf(claims),
    model: { ...model, lost: 0, damaged: 0 },
    workload: { broadcasts: 16, every: '100us..80ms', senders: 'even', size: '16B', reads: 0, membership: 0 },
    operations: [],
    chaos: model.failures === 'none' ? ['network'] : ['network', 'crashes', 'power-loss'],
  };
  return prepared(
    data,
    candidate,
    set.filter((each) => appliesUnder(model.failures, each)),
  );
}

/** The fixed packet latency in the run that measures costs, so that a delivery's latency shows its number of hops. */
export const messageDelay = '10ms';

/**
 * The scenario that measures costs has no faults, and its messages are so far apart that none waits for another. It
 * checks only the weakest guarantees, so that the run passes with every protocol.
 */
export function scenarioForCosts(candidate: ComparedProtocol, set: readonly string[]): ExploredScenario {
  const latency = { min: messageDelay, p50: messageDelay, p90: messageDelay, p99: messageDelay, max: messageDelay };
  const data = {
    name: 'costs',
    topology,
    guarantees: guaranteesOf([]),
    model: { links: 'reliable', failures: 'none' },
    network: { latency },
    workload: { broadcasts: 200, every: '100ms', size: '16B' },
  };
  const sizes = set.filter((each) => /^(topology|settings|workload|limits)[.=]/.test(each));
  return prepared(data, candidate, sizes);
}

function appliesUnder(failures: Model['failures'], setting: string): boolean {
  if (setting.startsWith('model.detector=')) return failures === 'crash-stop';
  return failures !== 'none' || !/^model\.(faulty|lost)[.=]/.test(setting);
}

function prepared(data: object, { chosen, mutant }: ComparedProtocol, set: readonly string[]): ExploredScenario {
  const input = {
    file: 'tutti compare',
    text: JSON.stringify({ ...data, protocol: chosen.protocol.name }),
    set,
    mutant,
  };
  const result = prepare(input, chosen);
  if ('errors' in result) throw new InputError(result.errors);
  return { input, prepared: result };
}
