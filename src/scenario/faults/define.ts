/** Each kind of fault is defined by one record, from which its schema, its type and its catalogue entry are derived. */
import type { z } from 'zod';
import { quantityRange } from '../values/fields.ts';
import type { Restriction } from '../values/system-kind.ts';
import type { CutShape, Target } from '../values/targets.ts';
import type { TimingInput } from '../values/timing.ts';
import { duration, type Issue } from '../values/units.ts';
import type { FaultContext } from './context.ts';
import type { FaultTarget } from './control.ts';
import type { FaultDecisions } from './decisions.ts';

/** The fault classes, ordered from mildest to harshest. */
export const faultClasses = [
  'network',
  'disconnects',
  'tabs',
  'handler-errors',
  'deploys',
  'crashes',
  'power-loss',
  'posix-power-loss',
  'disk-errors',
  'clocks',
] as const;

export type FaultClass = (typeof faultClasses)[number];

export const faultCategories = ['network', 'node', 'client', 'disk', 'clock'] as const;

export interface FaultDescription {
  readonly summary: string;
  readonly category: (typeof faultCategories)[number];
  /** The fault class that enables this fault in a scenario's `chaos` key. `known` entries use the same classes. */
  readonly chaosClass?: FaultClass;
  /**
   * The allowance in the fault model that this fault needs. Undefined if every protocol must tolerate the fault.
   *
   * - `bad-copy`: corrupted data on one replica.
   * - `lost-node`: a permanently lost node.
   * - `beyond`: more than any fault model allows.
   */
  readonly budget?: 'bad-copy' | 'lost-node' | 'beyond';
  /** The name of a bundled example scenario in which this fault occurs with the scenario's default seed. */
  readonly scenario: string;
}

export interface InjectionContext {
  readonly context: FaultContext;
  readonly draw: FaultDecisions;
  /** The connection of the packet that has triggered the fault. */
  readonly connection?: string | undefined;
}

export type PlannedNode = FaultTarget['spec'] & { readonly name: string };

export interface FaultKind<Action extends { readonly verb: string }> extends FaultDescription {
  readonly verb: Action['verb'];
  /** The fault is a crash, an upgrade or a disk error, which a protocol's reliable node never has. */
  readonly isFailure?: true;
  /** The fault hits one connection. Its `inject` returns false if there is none. */
  readonly needsConnection?: true;
  /**
   * What the verb takes as its value in a scenario: a target (`crash: leader`) or a partition shape. Default: a target.
   */
  readonly takes?: keyof Subjects;
  /** Restricts the fault to real programs or to protocols. Default: it applies to both. */
  readonly onlyFor?: Restriction;
  /** The schemas of the fault's own scenario keys, excluding its verb and the timing keys that all faults have. */
  readonly keys: z.core.$ZodShape;
  /**
   * The names of the fault's random decisions, for the fault catalogue. Excludes the common decisions `happens`, `gap`
   * and `target`.
   */
  readonly decisions: readonly string[];
  /** False for a delay that is no fault. No report counts it among the faults. */
  readonly isCounted?: false;
  /** Set if the fault's duration is fixed at injection, so that a test phase cannot extend it. */
  readonly hasFixedLength?: true;
  /**
   * Set if the fault has no effect until a packet or disk operation runs into it. A test phase extends the fault until
   * then, unless its rule has `at-least: 0`. `inject` must register that effect with `expectEffect` or `expectCount`.
   */
  readonly needsTraffic?: true;
  /**
   * Validates a fault rule. Returns the problem and the key at which to report it, or undefined if the rule is valid.
   */
  check?(action: Action, scenario: { readonly hasPrograms: boolean }): (Issue & { readonly key: string }) | undefined;
  /** Returns the fault's longest possible duration. Default: the upper bound of its `for` or `restart` key, or 0. */
  longestUs?(action: Action, nodes: readonly PlannedNode[]): number;
  /**
   * Returns the nodes whose processes `inject` would kill now, provided that the fault model allows it. A fault that
   * has this method can be injected in the middle of an event handler.
   */
  victims?(action: Action, injection: InjectionContext): readonly FaultTarget[];
  /**
   * Starts the fault and schedules its end. Also increments the fault's counter, unless the simulator does that itself.
   * Returns false if it injects nothing, because the target matches nothing or `model.faulty` forbids the failure.
   */
  inject(action: Action, injection: InjectionContext): boolean;
}

interface Subjects {
  readonly target: { readonly target: Target };
  readonly cut: { readonly cut: CutShape };
}

/** A parsed fault. Its durations are in microseconds, sizes in bytes, and fractions in parts per million. */
export type ActionOf<Verb, Keys, Takes extends keyof Subjects> = { readonly verb: Verb } & Subjects[Takes] & {
    readonly [Key in keyof Keys]: z.output<Keys[Key]>;
  };

export function defineFault<
  const Verb extends string,
  Keys extends z.core.$ZodShape & { readonly [Key in keyof TimingInput]?: never },
  Takes extends keyof Subjects = 'target',
>(
  kind: { readonly verb: Verb; readonly keys: Keys; readonly takes?: Takes } & NoInfer<
    FaultKind<ActionOf<Verb, Keys, Takes>>
  >,
): FaultKind<ActionOf<Verb, Keys, Takes>> {
  return kind;
}

/** A key whose value is a duration, or a range of durations. */
export function durationKey(defaultText: string, description: string) {
  return quantityRange(duration).prefault(defaultText).describe(description);
}
