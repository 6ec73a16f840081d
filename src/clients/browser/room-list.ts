/**
 * The room's list as it is reported to tutti, and the search for the room's first message. A regular user follows the
 * newest messages, and loads older ones until the list fills its scroll container. After that, the user only checks
 * that older messages can be loaded. A fresh client, which makes a final read, scrolls back through all messages.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Page } from 'playwright-core';
import type { PageDefinition } from './definition.ts';
import { joinWindow } from './scrollback.ts';
import type { ShownEntry } from './sightings.ts';
import type { Tabs } from './tabs.ts';
import { keyOfRow } from './texts.ts';

/** The time that a page gets to render after a scroll (`renderMs`), and to load after its list changes (`loadMs`). */
export const renderMs = 100;
export const loadMs = 500;

export class RoomList {
  entries: readonly ShownEntry[] = [];
  readonly #older: PageDefinition['older'];
  readonly #isReader: boolean;
  /** Set once `older` has found nothing above the oldest message. The key is undefined for a room without messages. */
  #start: { readonly key: string | undefined } | undefined;
  /** The page has jumped over rows that the reader has not seen. */
  #hasGap = false;
  #isScrollingBack = false;
  /** The key of the room's first message, if this user has seen that message, even before a reload. */
  #firstKey: string | undefined;
  /** True once a regular user has found older messages above a list that fills its scroll container. */
  #hasFoundOlder = false;

  constructor(older: PageDefinition['older'], isReader: boolean) {
    this.#older = older;
    this.#isReader = isReader;
  }

  get isFromStart(): boolean {
    return this.#start !== undefined && this.#start.key === this.#oldestKey && !this.#hasGap;
  }

  get #oldestKey(): string | undefined {
    return this.entries.map(({ text }) => keyOfRow(text)).find((key) => key !== undefined);
  }

  /** Returns the empty list for the next document, for example after a reload. */
  restart(): RoomList {
    const list = new RoomList(this.#older, this.#isReader);
    list.#firstKey = this.#firstKey;
    return list;
  }

  show(window: readonly ShownEntry[]): void {
    const joined = this.#isScrollingBack ? joinWindow(this.entries, window) : window;
    this.#hasGap = joined === undefined;
    this.entries = joined ?? this.entries;
  }

  /**
   * Takes one step toward the start of the room. Returns the delay in milliseconds before the next step, or undefined
   * if no step is needed until the list changes.
   */
  async seekStart(tabs: Tabs, page: Page): Promise<number | undefined> {
    if (this.#isReader && (await this.#scroll(tabs, page))) return renderMs;
    if (this.#older === undefined || this.#hasGap) return undefined;
    if (!this.#isReader && tabs.overflows) return this.#lookAtTop(tabs, page);
    const hasOlder = await this.#loadOlder(page);
    this.#firstKey ??= this.#start?.key;
    return hasOlder ? 2 * loadMs : undefined;
  }

  async #loadOlder(page: Page): Promise<boolean> {
    const key = this.#oldestKey;
    const hasOlder = typeof this.#older === 'function' && (await this.#older(page)) !== false;
    this.#start = hasOlder ? undefined : { key };
    return hasOlder;
  }

  /**
   * Checks that older messages can be loaded. A full list does not prove that, because new messages can fill the list
   * of a page that has lost its history.
   */
  async #lookAtTop(tabs: Tabs, page: Page): Promise<undefined> {
    const key = this.#oldestKey;
    if (key === this.#firstKey) this.#start = { key };
    if (key === this.#firstKey || this.#hasFoundOlder) return;
    await tabs.jump(page, 'top');
    try {
      await sleep(loadMs);
      this.#hasFoundOlder = this.#oldestKey !== key || (await this.#loadOlder(page));
    } finally {
      await tabs.jump(page, 'bottom');
    }
  }

  /** A room may open at its first unread message, so the reader first goes to the bottom. */
  async #scroll(tabs: Tabs, page: Page): Promise<boolean> {
    if (!this.#isScrollingBack) {
      if (!tabs.overflows) return false;
      if (await tabs.scroll(page, 1)) return true;
      await sleep(loadMs);
      this.#isScrollingBack = !(await tabs.scroll(page, 1));
      return true;
    }
    return tabs.scroll(page, this.#hasGap ? 1 : -1);
  }
}
