/** `phases:` divides a test into parts that end on events, as Jepsen's `phases` and `until-ok` do. */

import type { z } from 'zod';
import { errorAt, type ScenarioError } from './errors.ts';
import { type FaultRule, kindOf } from './faults/index.ts';
import type { Path } from './source.ts';
import type { Source } from './stated.ts';
import { isMapping, keyword, list, mapping, oneOf, quantity, text } from './values/fields.ts';
import { nodeName } from './values/targets.ts';
import { type ScriptPlace, tripsKey } from './values/timing.ts';
import { duration } from './values/units.ts';

const endWords = ['first-acknowledged', 'acknowledged', 'delivered', 'healed'] as const;

/** The event that ends a phase. `scenarios/manual/phases.md` defines each. */
export type PhaseEnd = (typeof endWords)[number] | { readonly reconnected: readonly string[] };

export function awaitsOwnMessages(until: PhaseEnd | undefined): boolean {
  return until === 'first-acknowledged' || until === 'acknowledged';
}

const endWord: z.ZodType<PhaseEnd> = keyword(endWords, ', or { reconnected: [NODE] }');
const reconnected: z.ZodType<PhaseEnd> = mapping({
  reconnected: list('nodes', nodeName()).describe(
    'The phase ends when each of these nodes has opened or accepted a connection.',
  ),
});

export const phaseSchema = mapping({
  in: text().describe('The test that this phase belongs to. The phases of a test are numbered from 1, in list order.'),
  lasts: quantity(duration).prefault('0s').describe('Shortest length of the phase.'),
  trips: tripsKey.describe('Number of round-trip times to add to the minimum length of the phase (lasts).'),
  until: oneOf([endWord, reconnected], (value) => (isMapping(value) ? reconnected : endWord))
    .optional()
    .describe(
      'The event that ends the phase: first-acknowledged, acknowledged, delivered, healed, or { reconnected: [NODE] }.',
    ),
  patience: quantity(duration)
    .optional()
    .describe(
      'After this time without progress (at most heal.within), the test continues without the event. By default, the test stops after heal.within without progress, and is inconclusive.',
    ),
}).transform((input) => ({
  test: input.in,
  lastsUs: input.lasts,
  trips: input.trips ?? 0,
  until: input.until,
  patienceUs: input.patience,
}));

export type PhasePlan = Readonly<z.output<typeof phaseSchema>>;

/** The scenario sections that define or refer to phases. A section or entry that failed to parse is undefined. */
interface ScriptSections {
  readonly phases?: readonly PhasePlan[] | undefined;
  readonly operations: readonly (ScriptPlace | undefined)[];
  readonly faults: readonly (FaultRule | undefined)[];
}

const keysOfPhases = ['trips', 'every-trips', 'through'];

/** Checks that operations and faults name phases that exist. */
export function checkPhases({ phases, operations, faults }: ScriptSections, source: Source): readonly ScenarioError[] {
  if (phases === undefined) return [];
  const errors: ScenarioError[] = [];
  const addError = (path: Path, message: string, remedy: string) =>
    errors.push(errorAt(source.locationOf(path), message, remedy));
  const countIn = (name: string | undefined) => phases.filter(({ test }) => test === name).length;
  const checkExists = (phase: number, { test }: ScriptPlace, path: Path) => {
    if (test === undefined) addError(path, 'only a test has phases', 'name one with `in`');
    else if (phase > countIn(test)) addError(path, `"${test}" has no phase ${phase}`, 'add it to `phases`');
  };
  const checkPlace = (place: ScriptPlace, path: Path) => {
    const key = keysOfPhases.find((each) => source.has([...path, each]));
    if (place.phase !== undefined) checkExists(place.phase, place, [...path, 'phase']);
    else if (countIn(place.test) > 0) addError([...path, 'in'], `"${place.test}" has phases`, 'add phase: 1');
    else if (key !== undefined) addError([...path, key], `\`${key}\` needs a phase`, 'add `phase`, or remove it');
  };
  for (const [index, planned] of operations.entries()) if (planned) checkPlace(planned, ['operations', index]);
  for (const [index, rule] of faults.entries()) {
    if (rule === undefined) continue;
    checkPlace(rule, ['faults', index]);
    const { through, phase, verb } = rule;
    if (through === undefined || phase === undefined) continue;
    const path = ['faults', index, 'through'];
    const { decisions, hasFixedLength } = kindOf(rule);
    if (hasFixedLength || !decisions.includes('lasts')) addError(path, `a phase cannot prolong a ${verb}`, 'remove it');
    else if (through < phase) addError(path, `this fault begins only in phase ${phase}`, `write through: ${phase}`);
    else checkExists(through, rule, path);
  }
  return errors;
}
