/** Describes the fault model: the links and failures that the system claims to survive, and which the runs have met. */
import type { ModelPlan } from '../scenario/model.ts';
import type { Counters } from '../search/totals/counters.ts';
import { pluralize } from './format.ts';

interface ModelPart {
  readonly text: string;
  /** Whether a run has had this fault, as often as a stated number says. An assumption needs no run. */
  isMet(counters: Counters): boolean;
  /** As much of this part as a run has met, such as `loss of 1 replica` for `loss of a minority`. */
  testedTexts(counters: Counters): readonly string[];
}

/** Returns a text such as `reliable links, crash-stop of a minority`. */
export function modelText(model: ModelPlan): string {
  return textOf(partsOf(model));
}

/** Claims only as much of a protocol's model as its runs have met. The tests of programs have their own table. */
export function testedModelLines(counters: Counters): string[] {
  const texts = counters.checked.models.map(({ model, protocol }) =>
    protocol === 'programs'
      ? textOf(nodePartsOf(model))
      : partsOf(model)
          .flatMap((part) => part.testedTexts(counters))
          .join(', '),
  );
  return [...new Set(texts)].filter((text) => text !== '').map((text) => `model: ${text}`);
}

export function untestedModelLines(counters: Counters): string[] {
  const parts = counters.checked.models.flatMap(({ model }) => partsOf(model));
  const texts = new Set(parts.filter((part) => !part.isMet(counters)).map(({ text }) => text));
  return texts.size === 0 ? [] : [`in the model, but in no run: ${[...texts].join(', ')}`];
}

function textOf(parts: readonly ModelPart[]): string {
  return parts.map(({ text }) => text).join(', ');
}

function plainPart(text: string, isMet: ModelPart['isMet']): ModelPart {
  return { text, isMet, testedTexts: (counters) => (isMet(counters) ? [text] : []) };
}

function assumption(text: string): ModelPart {
  return plainPart(text, () => true);
}

/** The size of `all` and of `minority` differs between runs, so a pass states the number that they have reached. */
function limitPart<Word extends string>(
  limit: number | Word,
  describe: (limit: number | Word) => string,
  mostOf: (counters: Counters) => number,
): ModelPart {
  const stated = typeof limit === 'number' ? limit : undefined;
  return {
    text: describe(limit),
    isMet: (counters) => mostOf(counters) >= (stated ?? 1),
    testedTexts(counters) {
      const count = Math.min(mostOf(counters), stated ?? Number.POSITIVE_INFINITY);
      return count === 0 ? [] : [describe(count)];
    },
  };
}

function partsOf(model: ModelPlan): readonly ModelPart[] {
  return [linksPart(model), ...nodePartsOf(model)];
}

/** Programs have only these parts, because their links are TCP and UDP. */
function nodePartsOf(model: ModelPlan): readonly ModelPart[] {
  const { detector, lost, damaged } = model;
  const damagedText = (count: number) => pluralize(count, 'damaged disk');
  return [
    failuresPart(model),
    ...(detector === 'none' ? [] : [assumption(`a ${detector} failure detector`)]),
    ...lostParts(lost),
    ...(damaged === 0 ? [] : [limitPart<never>(damaged, damagedText, ({ mostFailed }) => mostFailed.damaged)]),
  ];
}

const packetLosses = ['drop', 'cut', 'grey-drop', 'tail-drop'];

function linksPart({ links }: ModelPlan): ModelPart {
  if (links !== 'fair-loss') return assumption(links === 'fifo' ? 'FIFO links' : 'reliable links');
  return plainPart('fair-loss links', ({ faults }) => packetLosses.some((name) => name in faults));
}

function failuresPart({ failures, faulty }: ModelPlan): ModelPart {
  if (failures === 'none') return assumption('no failures');
  const outcome = failures === 'crash-stop' ? 'stopped' : 'restarted';
  const mostOf = ({ nodeFailures, mostFailed }: Counters) => (nodeFailures[outcome] > 0 ? mostFailed.faulty : 0);
  return limitPart<'all' | 'minority'>(faulty, (limit) => `${failures} of ${faultyText(limit)}`, mostOf);
}

function faultyText(faulty: ModelPlan['faulty']): string {
  if (typeof faulty === 'number') return `up to ${pluralize(faulty, 'node')}`;
  return faulty === 'all' ? 'any number of nodes' : 'a minority';
}

function lostParts(lost: ModelPlan['lost']): readonly ModelPart[] {
  if (typeof lost === 'object')
    return lost.map(({ count, nodes }) => assumption(`loss of ${count} of ${nodes.join(' and ')}`));
  return lost === 0 ? [] : [limitPart(lost, lostText, ({ mostFailed }) => mostFailed.lost)];
}

function lostText(lost: number | 'minority'): string {
  return `loss of ${lost === 'minority' ? 'a minority' : pluralize(lost, 'replica')}`;
}
