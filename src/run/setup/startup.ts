/**
 * Waits for programs to start and to become ready: before the workload, and again after all faults have ended. The
 * workload also waits for clients to log in.
 */
import { defined } from '../../base/assert.ts';
import { formatDuration } from '../../scenario/index.ts';
import { namesOf } from '../../simulator/diagnosis.ts';
import type { ClientSetup, Diagnosis, SimNode, Simulator } from '../../simulator/index.ts';
import type { Coroutine } from '../coroutine.ts';
import type { StuckSymptom } from '../stuck.ts';

const pollIntervalUs = 10_000;

/** A client that only consumes may never report a login, so the workload begins anyway after this time. */
const loginLimitUs = 30_000_000;

export function hasStartup(simulator: Simulator): boolean {
  return [waitingNodes, uncheckedNodes, clientsLoggingIn].some((nodesOf) => nodesOf(simulator).length > 0);
}

/** Names the nodes that the startup waits for, such as `db to be ready`. */
export function awaitedAtStartup(simulator: Simulator): string {
  const waiting = waitingNodes(simulator);
  const dependencies = waiting.flatMap(({ id }) => simulator.nodeControl.unmetDependenciesOf(id));
  const awaited = dependencies.filter(({ node }) => !waiting.includes(node));
  const unfinished = awaited.filter(({ condition }) => condition !== 'ready').map(({ node }) => node);
  const unready = [...awaited.map(({ node }) => node), ...uncheckedNodes(simulator)];
  const clients = clientsLoggingIn(simulator);
  if (unfinished.length > 0) return `${namesOf([...new Set(unfinished)])} (see \`after\`)`;
  if (unready.length > 0) return `${namesOf([...new Set(unready)])} to be ready`;
  return clients.length > 0 ? `${namesOf(clients)} to log in` : 'the nodes to start';
}

/** Returns the nodes that cannot start yet, because a dependency (`after`) is not met. */
function waitingNodes({ participants, nodeControl }: Simulator): readonly SimNode[] {
  return participants.filter(({ id }) => nodeControl.unmetDependenciesOf(id).length > 0);
}

/** Whether all unmet dependencies of the node are clients. Such a node starts later, while the clients log in. */
function waitsOnlyForClients({ nodeControl }: Simulator, { id }: SimNode): boolean {
  const unmet = nodeControl.unmetDependenciesOf(id);
  return unmet.length > 0 && unmet.every(({ node }) => node.spec.role === 'client');
}

/** Returns the nodes whose `ready` check has not passed yet. */
function uncheckedNodes({ participants }: Simulator): readonly SimNode[] {
  return participants.filter(({ retired, spec: { program } }) => !retired && program?.readyCheck && !program.isReady);
}

/** Returns the clients that have not logged in yet, except those that have exited and will not restart. */
export function clientsLoggingIn({ participants }: Simulator): readonly SimNode[] {
  return participants.filter(
    ({ state, spec: { role, program } }) =>
      role === 'client' && program?.hasLoggedIn === false && (program.isRunning || state === 'down'),
  );
}

/**
 * Waits for graceful shutdowns to finish. The grace period of a simulated deploy is the only fault that can continue
 * after the fault-injection phase.
 */
export function* awaitShutdowns(simulator: Simulator): Coroutine {
  while (simulator.participants.some(({ isTerminating }) => isTerminating)) yield pollIntervalUs;
}

/**
 * Calls `done` when the clients have logged in, the wait has timed out, or a client's `setup` must run first. `done`
 * gets a `symptom` if a node still cannot start because it depends on a client.
 */
export function awaitLogins(
  simulator: Simulator,
  setup: ClientSetup | undefined,
  done: (symptom?: StuckSymptom) => void,
): void {
  const deadlineUs = simulator.nowUs + loginLimitUs;
  const waitingCount = waitingNodes(simulator).length;
  const beginAgain = () => awaitLogins(simulator, setup, done);
  const holdsBackLogins = () => setup?.state.name === 'undecided' && setup.hasWaitingClient;
  const end = () => {
    const hasHeldBackLogins = holdsBackLogins();
    setup?.decide();
    if (hasHeldBackLogins) beginAgain();
    else done(waitingCount > 0 ? findNotReady(simulator, loginLimitUs) : undefined);
  };
  const poll = () => {
    const haveLoggedIn = clientsLoggingIn(simulator).length === 0 && !holdsBackLogins();
    if (setup?.state.name === 'due') done();
    else if (waitingCount > 0 && waitingNodes(simulator).length < waitingCount) beginAgain();
    else if (haveLoggedIn || simulator.nowUs >= deadlineUs) end();
    else simulator.schedule(simulator.nowUs + pollIntervalUs, poll);
  };
  poll();
}

/**
 * Waits for the first start of all programs. Returns a symptom if that takes longer than `limitUs`, or if a program is
 * in a crash loop.
 */
export function* awaitStartup(
  simulator: Simulator,
  diagnosis: Diagnosis,
  limitUs: number,
): Coroutine<StuckSymptom | undefined> {
  const startUs = simulator.nowUs;
  const haveStarted = watchStartup(simulator, limitUs);
  // Reset the crash-loop detection, so that earlier exits of a program do not count.
  diagnosis.onProgress();
  // A program that has exited until its database was up may now run, and need a long time to become ready.
  const findCrashLoop = (waitedUs: number) => {
    const loop = diagnosis.findCrashLoop(waitedUs);
    return loop?.nodes.some((id) => simulator.node(id).spec.program?.isRunning) ? undefined : loop;
  };
  while (!haveStarted()) {
    const waitedUs = simulator.nowUs - startUs;
    const symptom = waitedUs < limitUs ? findCrashLoop(waitedUs) : findNotReady(simulator, limitUs);
    if (symptom !== undefined) return symptom;
    yield pollIntervalUs;
  }
  return undefined;
}

/**
 * Returns a test of whether all `ready` checks have passed, and the nodes have started that now wait for a dependency,
 * or that restart within `limitUs`.
 */
export function watchStartup(simulator: Simulator, limitUs: number): () => boolean {
  const { participants, nodeControl, nowUs } = simulator;
  const restarting = participants.filter(({ id }) => nodeControl.startsBy(id, nowUs + limitUs));
  const waiting = [...waitingNodes(simulator), ...restarting].map((node) => ({ node, incarnation: node.incarnation }));
  return () =>
    waiting.every(({ node, incarnation }) => node.incarnation > incarnation || waitsOnlyForClients(simulator, node)) &&
    uncheckedNodes(simulator).length === 0;
}

/** Finds the program that blocks the startup: one that is awaited, but does not itself wait for another program. */
export function findNotReady(simulator: Simulator, limitUs: number): StuckSymptom | undefined {
  const waiting = waitingNodes(simulator);
  const awaited = [
    ...waiting.flatMap(({ id, name }) =>
      simulator.nodeControl
        .unmetDependenciesOf(id)
        .map((unmet) => ({ ...unmet, effect: `, so ${name} cannot start (see \`after\`)` })),
    ),
    ...uncheckedNodes(simulator).map((node) => ({ node, condition: 'ready', effect: '' })),
  ]
    // Blame servers first, because a server may be the reason why a client cannot log in.
    .toSorted((one, other) => Number(one.node.spec.role === 'client') - Number(other.node.spec.role === 'client'))
    .find(({ node }) => !waiting.includes(node));
  if (awaited === undefined) return undefined;
  const { node, condition, effect } = awaited;
  const when = `after ${formatDuration(limitUs)}${effect}`;
  const { whyUnready, readyCheck, lastFailure } = defined(node.spec.program, 'the program');
  const awaitsLogin = node.spec.role === 'client' && readyCheck === undefined;
  const reason =
    condition === 'ready'
      ? `${node.name} is not ready ${when}: ${awaitsLogin ? (lastFailure ?? 'it has not logged in') : whyUnready}`
      : `${node.name} has not ${condition} ${when}`;
  return { cause: 'not-ready', nodes: [node.id], reason };
}

/** Whether a node is about to stop or to start, or is not ready yet. */
export function isStarting(simulator: Simulator): boolean {
  return simulator.participants.some(
    ({ id, retired, isTerminating, spec: { program } }) =>
      isTerminating ||
      simulator.nodeControl.startsBy(id, Number.MAX_SAFE_INTEGER) ||
      (!retired && program?.readyCheck !== undefined && !program.isReady),
  );
}
