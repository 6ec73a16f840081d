/**
 * Shrinking: every contrast and every mutant of the small protocols in its aimed scenario, down to the
 * counterexample that it needs. Told are elements before and after, runs, and CPU time. Those of `rooms`
 * take up to minutes each.
 */

import type { Counterexample } from '../../src/search/failures/failure.ts';
import { shrink } from '../../src/search/failures/shrink/index.ts';
import { contrasts, failing } from '../support/failures.ts';
import { aims } from '../support/mutants.ts';
import { cpuUs } from './cpu.ts';
import { median, type Row } from './table.ts';

interface Case {
  readonly name: string;
  readonly scenario: string;
  readonly seed: string;
  readonly mutant?: string;
  readonly set?: readonly string[];
}

const cases: readonly Case[] = [
  ...contrasts.map((scenario) => ({ name: scenario, scenario, seed: '1' })),
  ...Object.entries(aims).flatMap(([name, aim]): readonly Case[] => {
    const [protocol, mutant = ''] = name.split(' ');
    if (protocol === 'rooms') return [];
    return [{ name, mutant, scenario: aim.in, seed: '1', ...(aim.set && { set: aim.set }) }];
  }),
];

/** One row a failure, and the medians of all. */
export function* shrinkRows(): Iterable<Row> {
  const counterexamples = [];
  for (const failure of cases) {
    const counterexample = shrunk(failure);
    counterexamples.push(counterexample);
    yield row(`shrink ${failure.name}`, counterexample.seconds, toldBy(counterexample));
  }
  const elements = median(counterexamples.map((counterexample) => counterexample.elements.length));
  const seconds = median(counterexamples.map((counterexample) => counterexample.seconds));
  yield { ...row('shrink, median', seconds, `${elements} elements in the median counterexample`), goal: 5 };
}

function shrunk({ name, scenario, seed, ...options }: Case): Counterexample & { readonly seconds: number } {
  const { prepared, failure } = failing(scenario, seed, options);
  const startUs = cpuUs();
  const counterexample = shrink(prepared, failure)?.counterexample;
  if (counterexample === undefined) throw new Error(`${name} does not fail twice`);
  return { ...counterexample, seconds: (cpuUs() - startUs) / 1e6 };
}

function toldBy({ sizeBeforeShrinking, elements, runs, isMinimal }: Counterexample): string {
  return `${sizeBeforeShrinking} elements became ${elements.length} in ${runs} runs${isMinimal ? '' : ', NOT MINIMAL'}`;
}

function row(figure: string, value: number, detail: string): Row {
  return { figure, value, goal: undefined, better: 'less', unit: 's', detail };
}
