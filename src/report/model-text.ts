/** The system model in words. */
import type { ModelPlan } from '../scenario/model.ts';
import { pluralize } from './format.ts';

/** Such as `reliable links, crash-stop of a minority`. Programs have TCP and UDP in place of links. */
export function modelText({ model, protocol }: { readonly model: ModelPlan; readonly protocol: string }): string {
  const { links, lost, damaged } = model;
  return [
    ...(protocol === 'programs' ? [] : [`${links === 'fifo' ? 'FIFO' : links} links`]),
    failuresText(model),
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
