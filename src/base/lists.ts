/** Checked access to items that must exist, and groups and excerpts of lists. */

import { defined } from './assert.ts';

export function itemAt<Item>(items: ArrayLike<Item | undefined>, index: number): Item {
  return defined(items[index], 'an item of a list');
}

export function lastOf<Item>(items: readonly Item[]): Item {
  return itemAt(items, items.length - 1);
}

type Group<Item> = [Item, ...Item[]];

/** The groups in the order of their first items. Unlike those of `Map.groupBy`, their type says that none is empty. */
export function groupBy<Item>(items: readonly Item[], keyOf: (item: Item) => unknown): readonly Group<Item>[] {
  return [...Map.groupBy(items, (item) => keyOf(item)).values()] as Group<Item>[];
}

/** Returns up to `maxCount` evenly spaced items, which include the last one. */
export function sampleOf<Item>(items: readonly Item[], maxCount: number): readonly Item[] {
  const shareOf = (count: number) => Math.floor((count * maxCount) / items.length);
  return items.filter((_, index) => shareOf(index + 1) > shareOf(index));
}

const maxMarks = 3;

/** The names at the first few indices, with their neighbors: `[…, c, d, e, …]`. */
export function excerptOf(names: readonly string[], indices: readonly number[]): string {
  const marks = indices.slice(0, maxMarks);
  const isShown = (index: number) => marks.some((mark) => Math.abs(mark - index) <= 1);
  const parts = names.flatMap((name, index) => {
    if (isShown(index)) return name;
    return index === 0 || isShown(index - 1) ? '…' : [];
  });
  return `[${parts.join(', ')}]`;
}

/** Binary search for the number of leading items that pass the test. */
export function partitionPoint<Item>(items: readonly Item[], isBefore: (item: Item) => boolean): number {
  let low = 0;
  let high = items.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isBefore(itemAt(items, middle))) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** `twice`, `three times`, `4 times`. */
export function countTimes(count: number): string {
  return ['once', 'twice', 'three times'][count - 1] ?? `${count} times`;
}
