/** Checked access to items that must exist. */

import { defined } from './assert.ts';

export function itemAt<Item>(items: ArrayLike<Item | undefined>, index: number): Item {
  return defined(items[index], 'an item of a list');
}

export function lastOf<Item>(items: readonly Item[]): Item {
  return itemAt(items, items.length - 1);
}
