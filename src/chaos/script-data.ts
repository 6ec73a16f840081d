/**
 * The entries of a script as a scenario file has them, and as a run counts them. A failure file and `tutti plan --print`
 * hold this form. Nothing reads it back but the scenario's parser.
 */
import { changeKinds } from '../contract/index.ts';
import type { Effect } from '../judge/index.ts';
import { formatDuration, formatFraction } from '../scenario/index.ts';
import { startupSituation } from '../values/timing.ts';
import { formatSize } from '../values/units.ts';
import type { ScenarioFragment } from './random-stream.ts';
import type { Fault, Script, TimedFault, TimedOperation } from './script.ts';

export function operationData(operation: TimedOperation): ScenarioFragment {
  const at = formatDuration(operation.atUs);
  if (operation.kind === 'command') {
    const { node, name, arguments: values } = operation;
    return { at, node, command: name, ...(values && { arguments: values }) };
  }
  const { client, kind } = operation;
  if (!('room' in operation)) return { at, client, [kind]: operation.name };
  const { room } = operation;
  if (operation.kind === 'kick') return { at, client, kick: operation.member, room };
  if (operation.kind !== 'broadcast') return { at, client, [kind]: room };
  const { sizeBytes, alphabet, count, everyUs, name } = operation;
  const series = count > 1 && { count, every: formatDuration(everyUs) };
  return {
    at,
    client,
    broadcast: room,
    size: formatSize(sizeBytes),
    ...(alphabet && { alphabet }),
    ...series,
    ...(name && { name }),
  };
}

export function faultData(timed: TimedFault): ScenarioFragment {
  // The run is valid even if a generated fault never happens. The plan reports that itself.
  return { ...timingData(timed), ...actionData(timed.fault), 'at-least': 0 };
}

function timingData({ atUs, trigger }: TimedFault): ScenarioFragment {
  if (trigger === undefined) return { at: formatDuration(atUs) };
  const { event, nth, waitUs, windowUs, isInStartup } = trigger;
  if (isInStartup) return { in: startupSituation, after: event, nth };
  const window = { from: formatDuration(atUs), until: formatDuration(atUs + windowUs) };
  return { after: event, nth, ...window, ...(waitUs && { wait: formatDuration(Math.ceil(waitUs)) }) };
}

function actionData(fault: Fault): ScenarioFragment {
  const { verb, target } = fault;
  if (fault.verb === 'clock-step') {
    const direction = fault.byUs < 0 ? 'back' : 'forward';
    return { [verb]: target, by: formatDuration(Math.abs(fault.byUs)), direction };
  }
  if (!('forUs' in fault)) return { [verb]: target };
  const length = Number.isFinite(fault.forUs) ? formatDuration(fault.forUs) : 'never';
  switch (fault.verb) {
    case 'crash':
    case 'deploy':
    case 'upgrade':
    case 'power-loss':
      return { [verb]: target, restart: length };
    case 'posix-power-loss':
      return { 'power-loss': target, restart: length, 'file-system': 'posix' };
    case 'silent-disconnect':
      return { disconnect: target, silent: true, for: length };
    case 'failing-syncs':
      return { 'disk-fail': target, operation: 'sync', for: length };
    case 'failing-writes':
      return { 'disk-fail': target, operation: 'write', for: length };
    case 'slow':
      return { slow: target, cost: formatDuration(Math.ceil(fault.costUs)), for: length };
    case 'grey': {
      const strength = { loss: formatFraction(fault.lossPpm), delay: formatDuration(Math.ceil(fault.delayUs)) };
      return { grey: target, ...strength, for: length };
    }
    default:
      return { [verb]: target, for: length };
  }
}

interface Signs {
  /** The count that shows that the fault has struck. Default: its verb. */
  readonly struck?: string;
  /** The count that shows that traffic has met it. Other faults hit a process or a connection itself. */
  readonly met?: string;
}

const signs: Partial<Readonly<Record<Fault['verb'], Signs>>> = {
  partition: { met: 'cut' },
  clog: { met: 'held' },
  'silent-disconnect': { struck: 'disconnect' },
  'slow-handler': { met: 'held-message' },
  'disk-full': { met: 'refused-write' },
  'failing-syncs': { struck: 'disk-fail', met: 'failed-sync' },
  'failing-writes': { struck: 'disk-fail', met: 'failed-write' },
};

/** Each fault of the script must strike, and traffic must meet it. */
export function effectOf({ faults, operations, tooManyRefusals }: Script): Effect {
  const verbs = faults.filter(({ isOptional }) => !isOptional).map(({ fault }) => fault.verb);
  const struck = verbs.map((verb) => signs[verb]?.struck ?? verb);
  const met = new Set(verbs.flatMap((verb) => signs[verb]?.met ?? []));
  const isInStartup = faults.some(({ trigger }) => trigger?.isInStartup);
  const commands = operations.filter(({ kind }) => kind === 'command').length;
  const changes = changeKinds.filter((kind) => operations.some((operation) => operation.kind === kind));
  return { faults: [...struck, ...met], tooManyRefusals, commands, changes, isInStartup };
}
