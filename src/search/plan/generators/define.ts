/**
 * The types of the generators from which tests are built. There are three kinds of tests:
 * - traffic without faults;
 * - one fault, either lasting (a condition) or one-time (an event), at an injection point such as "when idle";
 * - a condition and an event that overlap.
 * No generator is specific to a product or a known bug.
 */
import type { FaultClass } from '../../../scenario/index.ts';
import type { Parameters } from '../parameters.ts';
import type { Script } from '../script.ts';
import type { Subject } from './subjects.ts';
import type { ProfiledSystem } from './system.ts';

export interface PlanGenerator<Name extends string = string> {
  readonly name: Name;
  /** An example of a bug that the generator exposes. `test/detection/seeded-bugs` implements it under the generator's name. */
  readonly seededBug: string;
  /** The fault classes that the generator needs. The scenario's `chaos` key must allow all of them. */
  readonly classes: readonly FaultClass[];
}

/** Everything that a generator needs to write its operations and faults into a test script. */
export interface Context {
  readonly script: Script;
  readonly parameters: Parameters;
  readonly system: ProfiledSystem;
}

/**
 * One variant of a generator. The label, which may be empty, is appended to the test name: `gaps-around-a-timer/30s`.
 */
export interface Variant {
  readonly label: string;
  readonly isAtBasicStep?: boolean;
}

export interface Traffic<Name extends string = string> extends PlanGenerator<Name> {
  /** Returns an empty list if the generator does not apply to this system. */
  variants(system: ProfiledSystem): readonly (Variant & { write(context: Context): void })[];
}

export function defineTraffic<Name extends string, Own extends Variant>({
  variants,
  write,
  ...generator
}: Pick<Traffic<Name>, 'name' | 'seededBug'> & {
  variants(system: ProfiledSystem): readonly Own[];
  write(context: Context, variant: NoInfer<Own>): void;
}): Traffic<Name> {
  return {
    ...generator,
    classes: [],
    variants: (system) =>
      variants(system).map((variant) => ({ label: variant.label, write: (context) => write(context, variant) })),
  };
}

/** A generator of a disturbance: a lasting condition (such as a stalled link) or an event (such as a crash). */
export interface Cause<Name extends string = string> extends PlanGenerator<Name> {
  /** A condition lasts for a while. An event happens at one instant, and may be followed by a short outage. */
  readonly role: 'condition' | 'event';
  /** The affected nodes process nothing while the fault lasts. */
  readonly stopsNodes?: true;
  /** The fault can kill a process in the middle of a fan-out, between two sends of the same handler. */
  readonly cutsFanOuts?: true;
  /** The process gets a signal, and may finish or drop the work that it has begun. */
  readonly isGraceful?: true;
  /** The fault delays messages but loses none. No step triggers it, because the races hold each step. */
  readonly onlyDelays?: true;
  /** The event is a request that a client performs later, such as a join, so a send or a disk call cannot trigger it. */
  readonly isRequest?: true;
  /** The fault changes the system permanently, so it is injected only once, in the last test of a run. */
  readonly isFinal?: true;
  /** Returns the nodes or links that the generator can hit, or an empty list if it does not apply to this system. */
  subjects(system: ProfiledSystem): readonly Subject[];
  /**
   * How long the fault usually lasts. For a one-time fault such as a crash, this is the length of the outage that
   * follows.
   */
  lengthUs(parameters: Parameters): number;
  /** Adds actions at the start of the test, which create the state that `expose` needs. */
  prepare?(context: Context): void;
  /** Starts the condition or event at the script's current time, without advancing that time. */
  begin(context: Context, subject: Subject, lengthUs: number): void;
  /**
   * Adds actions that reveal damage which a cache or a healthy leader would hide, for example a restart. They run at
   * the end of the test, after its faults have ended.
   */
  expose?(context: Context, subject: Subject): void;
}

export function isOfTabs({ classes }: Cause): boolean {
  return classes.includes('tabs');
}

/** A fault type (`cause`), together with the nodes or the link that it hits (`subject`). */
export interface Injection {
  readonly cause: Cause;
  readonly subject: Subject;
}

/** Decides when a fault is injected, and which traffic surrounds it. */
export interface InjectionPoint<Name extends string = string> extends PlanGenerator<Name> {
  /** Returns an empty list if the fault cannot be injected at this point. */
  variants(injection: Injection, system: ProfiledSystem): readonly (Variant & { write(context: Context): void })[];
}

export function defineInjectionPoint<Name extends string, Own extends Variant>({
  variants,
  write,
  ...generator
}: Omit<InjectionPoint<Name>, 'variants'> & {
  variants(injection: Injection, system: ProfiledSystem): readonly Own[];
  write(context: Context, injection: Injection, variant: NoInfer<Own>): void;
}): InjectionPoint<Name> {
  return {
    ...generator,
    variants: (injection, system) =>
      variants(injection, system).map((variant) => ({
        ...variant,
        write: (context) => write(context, injection, variant),
      })),
  };
}

/** Returns a single unlabelled variant if the generator applies, and no variant if it does not. */
export function onceIf(applies: boolean): readonly Variant[] {
  return applies ? [{ label: '' }] : [];
}

export function once(): readonly Variant[] {
  return onceIf(true);
}
