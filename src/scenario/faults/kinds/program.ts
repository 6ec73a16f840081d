/** Faults that apply only to programs: signals, rolling deploys, upgrades, and resets of connections. */
import { keyword, quantityRange } from '../../values/fields.ts';
import type { Target } from '../../values/targets.ts';
import { duration, type Range } from '../../values/units.ts';
import type { FaultContext } from '../context.ts';
import { type FaultTarget, isRunning } from '../control.ts';
import { cutDecisions, linksOf } from '../cuts.ts';
import { perNode } from '../decisions.ts';
import { defineFault, durationKey, type InjectionContext, type PlannedNode } from '../define.ts';

const readinessPollUs = 10_000;

/**
 * The startup time assumed for each new process when estimating how long a rolling deploy takes. A deploy that outlasts
 * the fault-injection phase stops no further instances.
 */
const deployStartupUs = 2_000_000;

const defaultGraceUs = 10_000_000;

interface Deploy {
  readonly verb: 'deploy' | 'upgrade';
  readonly target: Target;
  readonly grace: Range | undefined;
  readonly restart: Range;
}

const rollingDeploy = {
  category: 'node',
  chaosClass: 'deploys',
  keys: {
    grace: quantityRange(duration)
      .optional()
      .describe("Time from the stop signal to SIGKILL. Default: the program's stop-grace."),
    restart: durationKey('50ms..500ms', 'Time from the end of a process to the start of the new one.'),
  },
  decisions: ['grace', 'lasts'],
  hasFixedLength: true,
  onlyFor: { system: 'programs', remedy: 'use crash' },
  longestUs: longestDeployUs,
  inject: injectDeploy,
} as const;

export const programFaults = [
  defineFault({
    verb: 'signal',
    summary: 'A program gets a signal. If that ends the process, a new one starts.',
    category: 'node',
    chaosClass: 'deploys',
    scenario: 'deploy-drains',
    keys: {
      name: keyword(['SIGTERM', 'SIGINT', 'SIGQUIT', 'SIGHUP', 'SIGUSR1', 'SIGUSR2'])
        .prefault('SIGTERM')
        .describe('The signal. For SIGKILL use crash, for SIGSTOP use pause.'),
      restart: durationKey('50ms..500ms', 'If the signal ends the process: time until a new one starts.'),
    },
    decisions: ['lasts'],
    hasFixedLength: true,
    onlyFor: { system: 'programs', remedy: 'use crash' },
    inject({ target, name, restart }, { context, draw }) {
      const nodes = draw.nodes(target, hasProcess);
      if (!context.admitsFailure(nodes)) return false;
      for (const node of nodes) {
        context.simulator.nodeControl.signal(node.id, name, draw.inRange(perNode('lasts', target, node), restart));
      }
      return nodes.length > 0;
    },
  }),

  defineFault({
    verb: 'deploy',
    summary:
      'A rolling restart: the instances of a program are stopped and restarted one by one, each after the previous one is ready.',
    scenario: 'deploy-drains',
    ...rollingDeploy,
  }),

  defineFault({
    verb: 'upgrade',
    summary: "A rolling deploy of the version in the program's upgrade key. Each instance keeps its disk.",
    scenario: 'upgrade',
    ...rollingDeploy,
  }),

  // Models a load balancer or NAT that loses its connection state.
  defineFault({
    verb: 'reset',
    takes: 'cut',
    summary:
      'One TCP connection is reset at both ends. With { from, to }, only the `to` end is reset, and the `from` end notices when it next sends.',
    category: 'network',
    chaosClass: 'network',
    scenario: 'reset',
    keys: {},
    decisions: [...cutDecisions, 'connection'],
    needsConnection: true,
    onlyFor: { system: 'programs', remedy: 'use partition' },
    inject({ verb, cut }, injection) {
      const { nodeControl, counters } = injection.context.simulator;
      const ends = linksOf(cut, injection).flatMap(([peers, nodes]) =>
        nodes.flatMap((node) =>
          peers.flatMap((peer) => nodeControl.connectionsBetween(node, peer).map((id) => ({ node, peer, id }))),
        ),
      );
      const ids = [...new Set(ends.map(({ id }) => id))];
      if (ids.length === 0) return false;
      const chosen =
        ids.find((id) => id === injection.connection) ?? ids[injection.draw.below('connection', ids.length)];
      // A recorded fault may have chosen among more connections than the changed code has.
      if (chosen === undefined) return false;
      counters.count(verb);
      for (const { node, peer, id } of ends) if (id === chosen) nodeControl.resetConnection(node, peer, id);
      return true;
    },
  }),
];

function longestDeployUs({ target, grace, restart }: Deploy, nodes: readonly PlannedNode[]): number {
  const count = 'names' in target ? target.names.length : target.kind === 'all' ? nodes.length : 1;
  const targets = nodes.filter(({ name }) => !('names' in target) || target.names.includes(name));
  return count * ((grace?.max ?? Math.max(0, ...targets.map(ownGraceUs))) + restart.max + deployStartupUs);
}

function injectDeploy({ verb, target, grace, restart }: Deploy, { context, draw }: InjectionContext): boolean {
  const { counters, nodeControl } = context.simulator;
  const deploying = context.affectedBy('deploy');
  // A deploy that targets a program hits all its instances. Most other faults hit one random instance.
  const allInstances: Target = target.kind === 'instance' ? { kind: 'named', names: target.names } : target;
  const nodes = draw.nodes(allInstances, (node) => hasProcess(node) && !deploying.has(node.id));
  if (nodes.length === 0 || !context.admitsFailure(nodes.slice(0, 1))) return false;
  counters.count(verb);
  const graceUs = grace && draw.inRange('grace', grace);
  const restartUs = draw.inRange('lasts', restart);
  for (const { id, incarnation } of nodes) deploying.set(id, incarnation);
  const roll = ([next, ...rest]: readonly FaultTarget[]) => {
    if (next === undefined) {
      for (const { id } of nodes) deploying.delete(id);
      return;
    }
    if (!context.admitsFailure([next])) {
      context.runAfter(readinessPollUs, () => roll([next, ...rest]));
      return;
    }
    replaceProcess(next, graceUs ?? ownGraceUs(next.spec), restartUs, context, () => roll(rest));
    if (verb === 'upgrade') nodeControl.upgrade(next.id);
  };
  roll(nodes);
  return true;
}

function ownGraceUs({ stop }: Pick<PlannedNode, 'stop'>): number {
  return stop?.graceUs ?? defaultGraceUs;
}

/** A node can be up without a process: its program may be a one-off job that has finished. */
function hasProcess(node: FaultTarget): boolean {
  return isRunning(node) && node.spec.program?.isRunning === true;
}

/**
 * Stops the node's process and starts a new one. Calls `done` once the new process runs. If the old process was ready,
 * also waits until the new one is ready.
 */
function replaceProcess(
  node: FaultTarget,
  graceUs: number,
  restartUs: number,
  context: FaultContext,
  done: () => void,
) {
  const { incarnation } = node;
  const wasReady = node.spec.program?.isReady;
  context.simulator.nodeControl.terminate(node.id, graceUs, restartUs);
  const poll = () => {
    const isReplaced = node.incarnation > incarnation && (!wasReady || node.spec.program?.isReady);
    // A retired node never restarts.
    if (isReplaced || node.retired) done();
    else context.runAfter(readinessPollUs, poll);
  };
  poll();
}
