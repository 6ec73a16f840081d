/** The scenario that a user has written, and how generated values are merged into it. */
import type { RunOptions } from '../run/index.ts';
import type { Scenario } from '../scenario/index.ts';
import type { ScenarioFragment } from './random-stream.ts';

export interface ChaosInput extends Pick<RunOptions, 'scenario' | 'system' | 'onProgress'> {
  /** The scenario file as data. */
  readonly data: ScenarioFragment;
  /** Parses scenario data. Returns undefined if the data is not a valid scenario. */
  parse(data: ScenarioFragment): Scenario | undefined;
}

export function isStated(data: ScenarioFragment, section: string, key: string): boolean {
  return key in ((data[section] ?? {}) as ScenarioFragment);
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
