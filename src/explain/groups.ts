/**
 * Arranges findings by their explanations. The findings of one key with different first differences are its variants,
 * and related findings of different keys form a group. Only reports use this: it affects no verdict.
 */
import { itemAt } from '../base/lists.ts';
import { isSameKey } from '../contract/finding-key.ts';
import type { Finding, PathDifference } from '../judge/index.ts';

/** For each key, including its first finding. Each variant costs a timeline and a file. */
const maxVariants = 3;

type Difference = PathDifference | undefined;

/** False if the trace does not show one of them. */
export function isSameDifference(one: Difference, other: Difference): boolean {
  if (one === undefined || other === undefined) return false;
  return one.step === other.step && one.program === other.program && one.output === other.output;
}

/** False if the trace does not show one of them. */
export function isOtherDifference(one: Difference, other: Difference): boolean {
  return one !== undefined && other !== undefined && !isSameDifference(one, other);
}

export function differenceOf({ explanation }: Finding): Difference {
  return explanation?.difference;
}

/** Of the items of one key: the first, and then the first with each further difference. */
export function variantsAmong<Item>(items: readonly Item[], of: (item: Item) => Difference): readonly Item[] {
  const variants = items.slice(0, 1);
  for (const item of items) {
    const isNew = of(item) !== undefined && !variants.some((each) => isSameDifference(of(each), of(item)));
    if (isNew && variants.length < maxVariants) variants.push(item);
  }
  return variants;
}

export type Relation = 'message' | 'difference';

/** Only for findings of one run, because other runs reuse the ids. */
export function isAboutSameMessage(one: Finding, other: Finding): boolean {
  return subjectsOf(one).some((id) => subjectsOf(other).includes(id));
}

/** A wrong order concerns two messages. For other kinds, `related` only shows the gap. */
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
 * Moves each item into the first group that it is related to. Only the relation to the first item of a group counts,
 * so a chain of relations joins no unrelated findings. The variants of one key stay apart.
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
