/** The error for a run that is too large to draw. It advises only settings with which the page has been built. */
import { InputError } from '../../scenario/errors.ts';
import type { PreparedScenario } from '../../search/load/prepare.ts';
import { formatCount } from '../format.ts';

type Excess = 'nodes' | 'events';

export class TooLargeError extends InputError {
  /** Values of `--set` that make the scenario smaller, beginning with the most promising one. */
  readonly reductions: readonly string[];

  constructor({ file, scenario }: PreparedScenario, excess: Excess, limit: number) {
    const message = `this run is too large to draw: it has more than ${formatCount(limit)} ${excess}`;
    super([{ file, line: 0, column: 0, message, remedy: 'shrink the failure first, or write a smaller scenario' }]);
    this.reductions = reductionsOf(scenario, excess);
  }
}

function reductionsOf({ topology, workload }: PreparedScenario['scenario'], excess: Excess): readonly string[] {
  const tiers = Object.entries(topology.tiers);
  const ofNodes = [
    { key: 'topology.clients', stated: topology.clients, small: 5 },
    { key: 'topology.gateways', stated: topology.gateways, small: 2 },
    { key: 'topology.shards', stated: topology.shards, small: 1 },
    { key: 'topology.replicas', stated: topology.replicas, small: 3 },
    ...tiers.map(([tier, stated]) => ({ key: `topology.tiers.${tier}`, stated, small: 2 })),
  ].sort((one, other) => other.stated / other.small - one.stated / one.small);
  const ofMessages = { key: 'workload.broadcasts', stated: workload.broadcasts, small: 20 };
  const sizes = excess === 'nodes' ? ofNodes : [ofMessages, ...ofNodes];
  return sizes.filter(({ stated, small }) => stated > small).map(({ key, small }) => `${key}=${small}`);
}

/**
 * Returns the result of `open`, which takes further values of `--set`.
 * @throws InputError as `open` does. If the run is too large, the remedy has settings with which `open` succeeds.
 */
export function withAdviceOnSize<Opened>(open: (set: readonly string[]) => Opened): Opened {
  try {
    return open([]);
  } catch (error) {
    const set = error instanceof TooLargeError ? findWorkingSet(open, error) : undefined;
    if (!(error instanceof TooLargeError) || set === undefined) throw error;
    const remedy = `for a smaller run, add ${set.map((each) => `--set ${each}`).join(' ')}`;
    throw new InputError(error.errors.map((each) => ({ ...each, remedy })));
  }
}

/** Adds one reduction after another. It skips one that the scenario rejects, as when a fault names a removed node. */
function findWorkingSet(open: (set: readonly string[]) => unknown, first: TooLargeError): string[] | undefined {
  const set: string[] = [];
  const tried = new Set<string>();
  let { reductions } = first;
  for (;;) {
    const next = reductions.find((each) => !tried.has(each));
    if (next === undefined) return undefined;
    tried.add(next);
    try {
      open([...set, next]);
      return [...set, next];
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      if (!(error instanceof TooLargeError)) continue;
      set.push(next);
      reductions = error.reductions;
    }
  }
}
