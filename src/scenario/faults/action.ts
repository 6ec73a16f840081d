/** Builds the action of a fault in code, and reads or changes its length, whichever key holds that length. */

import { mapping } from '../values/fields.ts';
import { type CutShape, type Nodes, targetOf } from '../values/targets.ts';
import { exactly, type Range } from '../values/units.ts';
import type { PlannedNode } from './define.ts';
import { type FaultAction, kindOf } from './index.ts';

/**
 * An action whose own keys are optional. `forUs` is the fault's duration, or the time until the restart. If it is
 * infinite, the node never returns.
 */
export type PartialAction<Action = FaultAction> = Action extends FaultAction
  ? Pick<Action, 'verb'> &
      Partial<Omit<Action, 'target' | 'for' | 'restart'>> &
      ('cut' extends keyof Action ? { readonly cut: CutShape } : { readonly target: Nodes }) & {
        readonly forUs?: number;
      }
  : never;

const defaultsByVerb = new Map<string, object>();

export function completeAction({ forUs, ...given }: PartialAction): FaultAction {
  const defaults = defaultsByVerb.getOrInsertComputed(given.verb, () => mapping(kindOf(given).keys).parse({}));
  const action = {
    ...defaults,
    ...given,
    ...('target' in given && { target: targetOf(given.target) }),
    ...(forUs === Number.POSITIVE_INFINITY && { restart: 'never' }),
  } as FaultAction;
  return forUs === undefined ? action : withLength(action, () => exactly(forUs));
}

export function isPermanent(action: FaultAction): boolean {
  return 'restart' in action && action.restart === 'never';
}

/** Whether the node never returns from this fault. */
export function retiresNode(action: FaultAction): boolean {
  return isPermanent(action) || action.verb === 'wipe';
}

/** Returns undefined for a fault that takes no time, or that never ends. */
export function lengthOf(action: FaultAction): Range | undefined {
  if ('for' in action) return action.for;
  return 'restart' in action && action.restart !== 'never' ? action.restart : undefined;
}

export function withLength<Action extends FaultAction>(action: Action, change: (lengthUs: Range) => Range): Action {
  const lengthUs = lengthOf(action);
  return lengthUs === undefined ? action : { ...action, ['for' in action ? 'for' : 'restart']: change(lengthUs) };
}

export function longestFaultUs(action: FaultAction, nodes: readonly PlannedNode[]): number {
  return kindOf(action).longestUs?.(action, nodes) ?? lengthOf(action)?.max ?? 0;
}
