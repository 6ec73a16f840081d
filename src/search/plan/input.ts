/** The scenario that a user has written, and how generated values are merged into it. */
import { buildNodeLayout, type RunOptions, SetupError, topologyOf } from '../../run/index.ts';
import { checkNodeNames, nodesByRegionOf } from '../../run/setup/layout.ts';
import type { Scenario } from '../../scenario/index.ts';
import type { ScenarioFragment } from './fragments.ts';

export interface ChaosInput extends Pick<RunOptions, 'scenario' | 'system' | 'onProgress'> {
  /** The scenario file as data. */
  readonly data: ScenarioFragment;
  /** Parses scenario data. Returns undefined if the data is not a valid scenario. */
  parse(data: ScenarioFragment): Scenario | undefined;
}

export function isStated(data: ScenarioFragment, section: string, key: string): boolean {
  return key in ((data[section] ?? {}) as ScenarioFragment);
}

/** Whether the user has written an empty list, which keeps `chaos` from adding to it. */
export function isEmptied(data: ScenarioFragment, section: 'faults' | 'operations'): boolean {
  const list = data[section];
  return Array.isArray(list) && list.length === 0;
}

/**
 * Merges generated scenario values (`drawn`) into those that the user wrote (`stated`). The user's keys take
 * precedence. Generated list entries are appended to the user's list, unless the user has written an empty list.
 */
export function withDrawn(stated: ScenarioFragment, drawn: ScenarioFragment): ScenarioFragment {
  const merged = { ...stated };
  for (const key of Object.keys(drawn).sort()) {
    const own = stated[key];
    const value = drawn[key];
    if (typeof value !== 'object' || value === null) merged[key] = own ?? value;
    else if (Object.keys(value).length === 0) continue;
    else if (!Array.isArray(value)) merged[key] = { ...value, ...(own as ScenarioFragment) };
    else if (!Array.isArray(own)) merged[key] = value;
    else if (own.length > 0) merged[key] = [...own, ...value];
  }
  return merged;
}

/** Whether the protocol accepts the cluster, and creates every node that the scenario names. */
export function hasNamedNodes({ scenario, system }: ChaosInput): boolean {
  try {
    const layout = buildNodeLayout(system, topologyOf(scenario, system));
    checkNodeNames(scenario, layout);
    nodesByRegionOf(scenario, layout);
    return true;
  } catch (error) {
    // `path` names the scenario key that caused the error. If it is empty, the mistake is in the protocol.
    if (error instanceof SetupError && error.path.length > 0) return false;
    throw error;
  }
}
