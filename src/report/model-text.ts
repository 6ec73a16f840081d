/** Describes the fault model: the links and failures that the system claims to survive. */
import type { ModelPlan } from '../scenario/model.ts';
import { pluralize } from './format.ts';

/**
 * Returns a text such as `reliable links, crash-stop of a minority`. Omits the link type for programs, because they use
 * TCP and UDP.
 */
export function modelText({ model, protocol }: { readonly model: ModelPlan; readonly protocol: string }): string {
  const { links, detector, lost, damaged } = model;
  return [
    ...(protocol === 'programs' ? [] : [`${links === 'fifo' ? 'FIFO' : links} links`]),
    failuresText(model),
    ...(detector === 'none' ? [] : [`a ${detector} failure detector`]),
    ...lostTexts(lost),
    ...(damaged === 0 ? [] : [pluralize(damaged, 'damaged disk')]),
  ].join(', ');
}

function failuresText({ failures, faulty }: ModelPlan): string {
  if (failures === 'none') return 'no failures';
  if (typeof faulty === 'number') return `${failures} of up to ${pluralize(faulty, 'node')}`;
  return `${failures} of ${faulty === 'all' ? 'any number of nodes' : 'a minority'}`;
}

function lostTexts(lost: ModelPlan['lost']): readonly string[] {
  if (typeof lost === 'object') return lost.map(({ count, nodes }) => `loss of ${count} of ${nodes.join(' and ')}`);
  if (lost === 'minority') return ['loss of a minority'];
  return lost === 0 ? [] : [`loss of ${pluralize(lost, 'replica')}`];
}
