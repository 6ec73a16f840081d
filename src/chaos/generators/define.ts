/**
 * The generators of which tests are made. A test is plain traffic, or an event or a condition at an injection point, or a
 * pair of an event and a condition. No generator knows a product, a bug, or another generator.
 */
import type { FaultClass } from '../../scenario/index.ts';
import type { Parameters } from '../parameters.ts';
import type { Script } from '../script.ts';
import type { Subject } from './subjects.ts';
import type { System } from './system.ts';

export interface PlanGenerator<Name extends string = string> {
  readonly name: Name;
  /** A mistake that the generator exposes. The systems of `test/seeded-bugs` have it under the generator's name. */
  readonly seededBug: string;
  /** The scenario's `chaos` must allow each of these. */
  readonly classes: readonly FaultClass[];
}

/** All that a generator needs to write its part of a script. */
export interface Context {
  readonly script: Script;
  readonly parameters: Parameters;
  readonly system: System;
}

/** One of the variants of a generator. Its label follows the name: `gaps-around-a-timer/30s`. It may be empty. */
export interface Variant {
  readonly label: string;
  readonly isAtBasicStep?: boolean;
}

export interface Traffic<Name extends string = string> extends PlanGenerator<Name> {
  /** Empty if the generator does not apply. */
  variants(system: System): readonly (Variant & { write(context: Context): void })[];
}

export function defineTraffic<Name extends string, Own extends Variant>({
  variants,
  write,
  ...generator
}: Pick<Traffic<Name>, 'name' | 'seededBug'> & {
  variants(system: System): readonly Own[];
  write(context: Context, variant: NoInfer<Own>): void;
}): Traffic<Name> {
  return {
    ...generator,
    classes: [],
    variants: (system) =>
      variants(system).map((variant) => ({ label: variant.label, write: (context) => write(context, variant) })),
  };
}

/** A condition or an event. */
export interface Cause<Name extends string = string> extends PlanGenerator<Name> {
  /** A condition is wrong for a while. An event happens, and may be followed by a short outage. */
  readonly role: 'condition' | 'event';
  /** Its nodes handle nothing while it lasts. */
  readonly stopsNodes?: true;
  /** It can end a process between two sends of one handler. */
  readonly cutsFanOuts?: true;
  /** It holds up messages, and loses none. */
  readonly onlyDelays?: true;
  /** It consists of requests, which cannot wait for a step. */
  readonly isRequest?: true;
  /** It changes the system for good, so it happens once, and last. */
  readonly isFinal?: true;
  /** Empty if the generator does not apply. */
  subjects(system: System): readonly Subject[];
  /** The usual length of the condition, or of the outage after the event. */
  lengthUs(parameters: Parameters): number;
  /** Begins it at the time of the script, and leaves that time as it is. */
  begin(context: Context, subject: Subject, lengthUs: number): void;
  /** Brings damage to light that memory or a healthy leader would hide. It follows the end of the script. */
  expose?(context: Context, subject: Subject): void;
}

export function isOfTabs({ classes }: Cause): boolean {
  return classes.includes('tabs');
}

/** A condition or an event, with the nodes that it hits. */
export interface Injection {
  readonly cause: Cause;
  readonly subject: Subject;
}

/** When an injection comes, and the traffic around it. */
export interface InjectionPoint<Name extends string = string> extends PlanGenerator<Name> {
  /** Empty if the injection point does not exist for this injection. */
  variants(injection: Injection, system: System): readonly (Variant & { write(context: Context): void })[];
}

export function defineInjectionPoint<Name extends string, Own extends Variant>({
  variants,
  write,
  ...generator
}: PlanGenerator<Name> & {
  variants(injection: Injection, system: System): readonly Own[];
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

/** The variants of a generator that has only one. */
export function onceIf(applies: boolean): readonly Variant[] {
  return applies ? [{ label: '' }] : [];
}

export function once(): readonly Variant[] {
  return onceIf(true);
}
