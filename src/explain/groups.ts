/**
 * Groups findings for display, which affects no verdict.
 * - Findings with the same key (the same type of violation) are shown as separate variants if their messages went wrong
 *   at different steps. For example, one message was never forwarded, and another was never synced to disk.
 * - Findings with different keys are shown together if they concern the same message, or went wrong at the same step.
 */
import { itemAt } from '../base/lists.ts';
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

export type Relation = 'message' | 'difference';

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

interface Grouped<Item> {
  readonly item: Item;
  /** How this item is related to the first item of its group. Undefined for that first item. */
  readonly link?: { readonly first: Item; readonly by: Relation };
}

/**
 * Moves each item into the first group that it is related to. An item is compared only with the first item of a group,
 * so that a chain of relations cannot join unrelated findings. Findings with the same key never share a group.
 */
export function inGroups<Item>(
  items: readonly Item[],
  findingOf: (item: Item) => Finding,
  shareMessage: (one: Item, other: Item) => boolean,
): readonly Grouped<Item>[] {
  const groups: Grouped<Item>[][] = [];
  for (const item of items) {
    const finding = findingOf(item);
    const open = groups.filter((group) => !group.some((each) => isSameKey(findingOf(each.item).key, finding.key)));
    const ofMessage = open.find((group) => shareMessage(itemAt(group, 0).item, item));
    const hasDifference = (group: readonly Grouped<Item>[]) =>
      isSameDifference(differenceOf(findingOf(itemAt(group, 0).item)), differenceOf(finding));
    const group = ofMessage ?? open.find(hasDifference);
    if (group === undefined) groups.push([{ item }]);
    else group.push({ item, link: { first: itemAt(group, 0).item, by: ofMessage ? 'message' : 'difference' } });
  }
  return groups.flat();
}
