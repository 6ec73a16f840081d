/**
 * Groups findings for display. Findings with the same key are separate variants if their messages went wrong at
 * different steps. Findings with different keys form a group if they concern the same message or the same step. Only
 * reports use this: it affects no verdict.
 */
import { itemAt } from '../base/lists.ts';
import { isSameKey } from '../contract/finding-key.ts';
import type { Finding, PathDifference } from '../judge/index.ts';

/** The limit per finding key, counting the first finding. Each variant costs a timeline and a failure file. */
const maxVariants = 3;

type Difference = PathDifference | undefined;

/** Whether two messages went wrong at the same step. Returns false if either step is unknown. */
export function isSameDifference(one: Difference, other: Difference): boolean {
  if (one === undefined || other === undefined) return false;
  return one.step === other.step && one.program === other.program && one.output === other.output;
}

/** Whether two messages went wrong at different steps. Returns false if either step is unknown. */
export function isOtherDifference(one: Difference, other: Difference): boolean {
  return one !== undefined && other !== undefined && !isSameDifference(one, other);
}

export function differenceOf({ explanation }: Finding): Difference {
  return explanation?.difference;
}

/**
 * Given items with the same finding key, returns the first item, and the first item for each other step that went
 * wrong.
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
  /** Undefined for the first item of a group. */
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
