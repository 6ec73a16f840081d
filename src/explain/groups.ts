import { isSameKey } from '../contract/finding-key.ts';
import type { Finding, PathDifference } from '../judge/index.ts';

/**
 * The maximum number of variants to report for one finding key, including the first finding. Each variant needs its own
 * timeline and failure file.
 */
const maxVariants = 3;

type Difference = PathDifference | undefined;

/**
 * Whether two messages went wrong in the same way, such as "not forwarded by the gateway". Returns false if the cause
 * is unknown for either message.
 */
export function isSameDifference(one: Difference, other: Difference): boolean {
  if (one === undefined || other === undefined) return false;
  return one.step === other.step && one.program === other.program && one.output === other.output;
}

/**
 * Whether two messages went wrong in different ways, such as "not forwarded" and "not synced to disk". Returns false if
 * the cause is unknown for either message.
 */
export function isOtherDifference(one: Difference, other: Difference): boolean {
  return one !== undefined && other !== undefined && !isSameDifference(one, other);
}

export function differenceOf({ explanation }: Finding): Difference {
  return explanation?.difference;
}

/**
 * Picks one example for each way in which a message went wrong, such as "not forwarded" or "not synced to disk". All
 * items must have the same finding key. The first item is always included.
 */
export function variantsAmong<Item>(items: readonly Item[], of: (item: Item) => Difference): readonly Item[] {
  const variants = items.slice(0, 1);
  for (const item of items) {
    const isNew = of(item) !== undefined && !variants.some((each) => isSameDifference(of(each), of(item)));
    if (isNew && variants.length < maxVariants) variants.push(item);
  }
  return variants;
}

/** Both findings must come from the same run, because different runs reuse message ids. */
export function isAboutSameMessage(one: Finding, other: Finding): boolean {
  return subjectsOf(one).some((id) => subjectsOf(other).includes(id));
}

/**
 * Returns the ids of the messages that a finding is about. An order violation is about two messages. For other kinds,
 * `related` is only evidence, such as the later message that reveals a gap.
 */
function subjectsOf({ kind, explanation, messageId, related }: Finding): readonly string[] {
  const ids = [messageId ?? explanation?.messageId, kind === 'out-of-order' ? related : undefined];
  return ids.filter((id) => id !== undefined);
}

/**
 * Puts each item into the first group whose first item it `belongsTo`. Only that item is compared, so that a chain of
 * messages cannot join unrelated findings. Findings with the same key never share a group.
 */
export function inGroups<Item>(
  items: readonly Item[],
  findingOf: (item: Item) => Finding,
  belongsTo: (item: Item, first: Item) => boolean,
): readonly (readonly [Item, ...Item[]])[] {
  const groups: [Item, ...Item[]][] = [];
  for (const item of items) {
    const open = groups.filter((group) => !group.some((each) => isSameKey(findingOf(each).key, findingOf(item).key)));
    const group = open.find(([first]) => belongsTo(item, first));
    if (group === undefined) groups.push([item]);
    else group.push(item);
  }
  return groups;
}
