/** Puts the case of a failure on the base's system. */
import { isDeepStrictEqual } from 'node:util';
import { isMapping } from '../../scenario/values/fields.ts';
import type { PreparedScenario } from '../load/prepare.ts';

type Data = PreparedScenario['data'];

const codeKeys = ['compose', 'programs', 'protocol', 'mutant'];
/** These keys change no run, and may use names that the base lacks. */
const verdictKeys = ['known', 'expect', 'sometimes'];

/** `failed` is the scenario of the failure, which was derived from the scenario `change`. */
export function caseOnBase(failed: Data, change: Data, base: PreparedScenario): Data {
  const merged = (key: string) => withDrawn(sectionOf(failed, key), sectionOf(change, key), sectionOf(base.data, key));
  const settings = filterKeys(merged('settings'), (name) => Object.hasOwn(base.system.settings ?? {}, name));
  return {
    ...filterKeys(failed, (key) => ![...codeKeys, ...verdictKeys, 'settings'].includes(key)),
    ...filterKeys(base.data, (key) => codeKeys.includes(key)),
    ...(Object.keys(settings).length > 0 && { settings }),
    topology: merged('topology'),
  };
}

/** A value that the search has drawn belongs to the case, unless the two sides state different values for its key. */
function withDrawn(failed: Data, change: Data, base: Data): Data {
  return { ...base, ...filterKeys(failed, (key) => isDeepStrictEqual(change[key], base[key])) };
}

function sectionOf(data: Data, key: string): Data {
  return isMapping(data[key]) ? { ...data[key] } : {};
}

function filterKeys(data: Data, keeps: (key: string) => boolean): Data {
  return Object.fromEntries(Object.entries(data).filter(([key]) => keeps(key)));
}
