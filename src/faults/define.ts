/** The record that defines a kind of fault. Its schema, its type and its entry in the catalogue follow from it. */
import type { z } from 'zod';
import { quantityRange } from '../values/fields.ts';
import type { Restriction } from '../values/system-kind.ts';
import type { CutShape, Target } from '../values/targets.ts';
import type { TimingInput } from '../values/timing.ts';
import { duration, type Issue } from '../values/units.ts';
import type { FaultContext } from './context.ts';
import type { FaultTarget } from './control.ts';
import type { FaultDecisions } from './decisions.ts';

/** From mild to harsh. */
export const faultClasses = [
  'network',
  'disconnects',
  'tabs',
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
  /** The class under which `chaos` may draw the fault, and `known` accepts its findings. */
  readonly chaosClass?: FaultClass;
  /**
   * The part of the model that the fault uses: corrupted data on one replica, a lost node, or more
   * than any model allows. Undefined if every protocol must tolerate it.
   */
  readonly budget?: 'bad-copy' | 'lost-node' | 'beyond';
  /** A shipped scenario in which it happens with the scenario's own seed. */
  readonly scenario: string;
}

export interface InjectionContext {
  readonly context: FaultContext;
  readonly draw: FaultDecisions;
  /** The connection of the packet that has triggered the fault. */
  readonly connection?: string | undefined;
}

export type PlannedNode = Pick<FaultTarget['spec'], 'stop'> & { readonly name: string };

export interface FaultKind<Action extends { readonly verb: string }> extends FaultDescription {
  readonly verb: Action['verb'];
  /** The value of the verb. Default: a target. */
  readonly takes?: keyof Subjects;
  /** Default: it applies to programs and to protocols. */
  readonly onlyFor?: Restriction;
  /** Its keys, beside the verb and those of timing. */
  readonly keys: z.core.$ZodShape;
  /** For the catalogue: the names of its decisions, beside `happens`, `gap` and `target`. */
  readonly decisions: readonly string[];
  /** Its length is decided when it begins, so no phase can extend it. */
  readonly hasFixedLength?: true;
  /** It does nothing unless traffic meets it, so a phase extends it until then. `inject` names that effect. */
  readonly needsTraffic?: true;
  /** A reason to refuse the rule, and the key to blame. */
  check?(action: Action, scenario: { readonly hasPrograms: boolean }): (Issue & { readonly key: string }) | undefined;
  /** The longest time until the fault has ended. Default: the largest value of its key `for`, or 0. */
  longestUs?(action: Action, nodes: readonly PlannedNode[]): number;
  /**
   * The nodes whose processes `inject` would end now, if the model admits it. A fault with this method can interrupt
   * a handler.
   */
  victims?(action: Action, injection: InjectionContext): readonly FaultTarget[];
  /** Begins the fault, counts it unless the simulator does, and schedules its end. False if no node fits its target. */
  inject(action: Action, injection: InjectionContext): boolean;
}

interface Subjects {
  readonly target: { readonly target: Target };
  readonly cut: { readonly cut: CutShape };
}

/** The values of the keys are in microseconds, bytes and parts per million. */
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
