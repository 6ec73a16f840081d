/**
 * The kinds of events of a run, in one table: every set of kinds elsewhere is a filter of this table. A trace has two
 * kinds of entries: numbered events, which are handled one at a time, and effects within an event, such as a send.
 */

interface Traits {
  /**
   * The target of the fault. Not every event of such a kind is a fault: `crash` also records that a program has exited.
   */
  readonly fault?: 'node' | 'link' | 'packet';
  /** The process ends, and its memory is lost. */
  readonly endsProcess?: true;
}

export interface EventKind<Name extends string = string> {
  readonly name: Name;
  /** Identifies the kind in the digest, so it must never change; -1 for an effect within an event. */
  readonly number: number;
  readonly fault: Traits['fault'];
  readonly endsProcess: boolean;
}

function event<Name extends string>(number: number, name: Name, traits: Traits = {}): EventKind<Name> {
  const { fault, endsProcess = false } = traits;
  return { name, number, fault, endsProcess };
}

function duringEvent<Name extends string>(name: Name, traits?: Traits): EventKind<Name> {
  return event(-1, name, traits);
}

/** Lets the compiler check that each key equals the name of its kind. */
function byName<Kinds extends { readonly [Name in keyof Kinds]: EventKind<Name & string> }>(kinds: Kinds): Kinds {
  return kinds;
}

export const eventKinds = byName({
  receive: event(0, 'receive'),
  timer: event(1, 'timer'),
  /** A disk operation completes. */
  disk: event(2, 'disk'),
  /** A process gets an operation of the workload. */
  operation: event(3, 'operation'),
  boot: event(4, 'boot'),
  crash: event(5, 'crash', { fault: 'node', endsProcess: true }),
  'power-loss': event(6, 'power-loss', { fault: 'node', endsProcess: true }),
  pause: event(7, 'pause', { fault: 'node' }),
  resume: event(8, 'resume'),
  cut: event(9, 'cut', { fault: 'link' }),
  'link-restored': event(10, 'link-restored'),
  heal: event(11, 'heal'),
  'disk-fault': event(12, 'disk-fault', { fault: 'node' }),
  clog: event(13, 'clog', { fault: 'link' }),
  grey: event(14, 'grey', { fault: 'link' }),
  corrupt: event(15, 'corrupt', { fault: 'packet' }),
  degrade: event(16, 'degrade', { fault: 'node' }),
  'slowdown-end': event(17, 'slowdown-end'),
  wipe: event(18, 'wipe', { fault: 'node', endsProcess: true }),
  clock: event(19, 'clock', { fault: 'node' }),
  retire: event(20, 'retire', { fault: 'node' }),
  signal: event(21, 'signal', { fault: 'node' }),
  upgrade: event(22, 'upgrade', { fault: 'node' }),
  /** One end of a connection gets a reset from the network. */
  reset: event(23, 'reset', { fault: 'node' }),
  /** The user of a page acts on its tabs or its browser. */
  tab: event(24, 'tab', { fault: 'node' }),
  /** The failure detector reports a crash to a process. */
  detection: event(25, 'detection'),
  /** A node with a capacity gets to the next packet that its process has sent. The `send` follows. */
  departure: event(26, 'departure'),
  /** A step of a program is delayed. No fault: a healthy machine has such delays too. */
  hold: event(27, 'hold'),
  /** A client is asked to fail its next delivery, or no longer. The fault is the `handler-error` that may follow. */
  'fail-handler': event(28, 'fail-handler'),
  send: duringEvent('send'),
  lost: duringEvent('lost', { fault: 'packet' }),
  duplicate: duringEvent('duplicate', { fault: 'packet' }),
  straggler: duringEvent('straggler', { fault: 'packet' }),
  observe: duringEvent('observe'),
  /** Output that the digest ignores, unlike the observation `printed`. */
  output: duringEvent('output'),
  /** A new value of a process's `state()`. Only a run that describes a finding has these. */
  state: duringEvent('state'),
  socket: duringEvent('socket'),
  /** No fault: a healthy machine preempts threads too. */
  preemption: duringEvent('preemption'),
  /** Follows a power loss, once for each damaged file. */
  'data-loss': duringEvent('data-loss'),
  /** A fault that returns no error. The completion of its disk operation follows. */
  'disk-damage': duringEvent('disk-damage', { fault: 'node' }),
  'handler-error': duringEvent('handler-error', { fault: 'node' }),
  /** A program has ended, and the `crash` follows. */
  'exit-reason': duringEvent('exit-reason'),
  /** A child process of a program has died of a signal such as SIGSEGV. */
  'child-crash': duringEvent('child-crash'),
  violation: duringEvent('violation'),
});
