/**
 * The types of a parsed scenario. A `…Plan` is one section of the file, with units converted and defaults filled in.
 * Most follow from the schemas, whose descriptions document them.
 */
import type { z } from 'zod';
import type { Deadlines, Guarantees } from '../contract/index.ts';
import type { Actions } from './actions.ts';
import type { ModelPlan } from './model.ts';
import type { fileSchema } from './schema.ts';
import type { StatedTopology, TopologyPlan } from './topology.ts';
import type { WorkloadPlan } from './workload.ts';

export type { LatencyPlan, LinkPlan, NetworkPlan, RolePair } from './environment.ts';
export type { Expectation } from './expect.ts';
export type { FaultAction, FaultClass, FaultRule } from './faults/index.ts';
export type { FaultSet, KnownFinding } from './known.ts';
export type { ProgramPlan } from './programs.ts';
export type { Dependency, ReadyCheck } from './readiness.ts';
export type { StatedTopology, TopologyPlan } from './topology.ts';
export type { ClientTarget, CutShape, EventPattern, Target } from './values/targets.ts';
export type { FaultChoice, FaultTime, RecordedTiming, Timing } from './values/timing.ts';
export type { Range } from './values/units.ts';
export type { Alphabet, PlannedOperation, WorkloadPlan } from './workload.ts';

type Sections = Readonly<z.output<typeof fileSchema>>;

type EntryLists = 'operations' | 'faults';

/** The sections before they are cross-checked. A section or list entry that failed to parse is undefined. */
export type UncheckedScenario = Partial<Omit<Sections, EntryLists>> & {
  readonly [Key in EntryLists]: readonly (Sections[Key][number] | undefined)[];
};

/**
 * A scenario with every default filled in: a system and a case, which `case.ts` takes apart and joins. Times are in
 * microseconds, and fractions in parts per million. A file states neither tests nor recorded actions.
 */
export interface Scenario
  extends Omit<
      Sections,
      | EntryLists
      | 'at-least'
      | 'event-order'
      | 'final-reads'
      | 'guarantees'
      | 'model'
      | 'start-date'
      | 'topology'
      | 'workload'
    >,
    Actions {
  readonly name: string;
  readonly summary: string;
  readonly protocol: string;
  readonly topology: TopologyPlan;
  /** The topology before its members were resolved, so that a case can change its sizes. */
  readonly statedTopology: StatedTopology;
  readonly workload: WorkloadPlan;
  readonly guarantees: Guarantees;
  readonly model: ModelPlan;
  readonly startDateUs: number;
  readonly eventOrder: Sections['event-order'];
  readonly finalReads: Sections['final-reads'];
  /** For programs, `deliveryUs` is checked only if the file sets it, or `chaos` has drawn it. */
  readonly deadlines: Deadlines & { readonly hasDeliveryDeadline?: true; readonly isDeliveryDrawn?: true };
  readonly atLeast: Sections['at-least'];
  /** Ends the faults at this time of the workload, and cancels later actions. Default: after the last action. */
  readonly healAtUs?: number | undefined;
  /** Set if `chaos` has generated the case. */
  readonly isDrawn?: true;
}
