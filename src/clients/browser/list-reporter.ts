/** Reports the room's list to tutti, and looks for older messages until the list begins at the start of the room. */

import type { Page } from 'playwright-core';
import type { Subscription } from '../user/index.ts';
import type { PageDefinition } from './definition.ts';
import { loadMs, RoomList } from './room-list.ts';
import type { ShownEntry } from './sightings.ts';
import { reportFailure } from './simulation.ts';
import type { Tabs } from './tabs.ts';

export class ListReporter {
  #list: RoomList;
  #deliver: Subscription<unknown>['deliver'] | undefined;
  #seekingDueMs: number | undefined;
  readonly #tabs: Tabs;
  readonly #isReader: boolean;

  constructor(older: PageDefinition['older'], tabs: Tabs, isReader: boolean) {
    this.#tabs = tabs;
    this.#isReader = isReader;
    this.#list = new RoomList(older, isReader);
  }

  get isFollowing(): boolean {
    return this.#deliver !== undefined;
  }

  /** When to call `seekStart`, by `performance.now`. */
  get seekingDueMs(): number | undefined {
    return this.#seekingDueMs;
  }

  follow(deliver: Subscription<unknown>['deliver']): void {
    this.#deliver = deliver;
  }

  show(entries: readonly ShownEntry[]): void {
    this.#list.show(entries);
    this.report();
  }

  restart(): void {
    this.#list = this.#list.restart();
  }

  seekAfterOpening(): void {
    this.#seekingDueMs = performance.now() + loadMs;
  }

  seekAfterChange(): void {
    // A regular user scrolls up only while no messages arrive, so each change postpones the search for older ones.
    if (this.#tabs.overflows && !this.#isReader) this.#seekingDueMs = performance.now() + 2 * loadMs;
    else this.#seekingDueMs ??= performance.now() + loadMs;
  }

  async seekStart(page: Page): Promise<void> {
    const list = this.#list;
    const wasFromStart = list.isFromStart;
    this.#seekingDueMs = undefined;
    try {
      const delayMs = await list.seekStart(this.#tabs, page);
      if (delayMs !== undefined) this.#seekingDueMs = performance.now() + delayMs;
    } catch (error) {
      if (list === this.#list) reportFailure('older', error);
    }
    if (list.isFromStart !== wasFromStart) this.report();
  }

  report(): void {
    void this.#deliver?.({ list: this.#list.entries, fromStart: this.#list.isFromStart });
  }
}
