/**
 * Performs the faults of tabs, and opens the room: at the first visit, and whenever a fault or the page has closed it.
 * A failed attempt to reopen the room is retried with a backoff.
 */

import { RateLimited, user } from '../user/index.ts';
import type { PageDefinition, Visit } from './definition.ts';
import type { ListReporter } from './list-reporter.ts';
import type { ShownEntry } from './sightings.ts';
import { report, reportFailure } from './simulation.ts';
import type { Tabs } from './tabs.ts';

export type TabCommand = 'reload' | 'open' | 'close' | 'hide' | 'show' | 'quit' | 'launch';

/** The bounds of the delay before the user tries again to open the room. The delay doubles after each failure. */
const retryMs = { min: 1_000, max: 4_000 };

/** The time in which a room that the page has closed may come back by itself. */
const closedRoomWaitMs = 1_000;

/**
 * A pending attempt to open the room. `needs` is the next step. It is `room` if the page has closed the room without
 * loading a new document. The user never reloads in that case, because a reload would hide that the page has crashed.
 */
interface Opening {
  readonly needs: 'address' | 'reload' | 'login' | 'room';
  readonly dueMs: number;
  readonly delayMs: number;
  /** The tab fault to report as injected once the room is open. */
  readonly action?: TabCommand | undefined;
}

function firstTry(needs: Opening['needs']): Opening {
  return { needs, dueMs: 0, delayMs: retryMs.min };
}

export class RoomOpener {
  #opening: Opening | undefined;
  #openingOfFirstTab: Opening | undefined;
  #hasQuit = false;
  readonly #definition: PageDefinition;
  readonly #visit: Visit;
  readonly #tabs: Tabs;
  readonly #list: ListReporter;

  constructor(definition: PageDefinition, visit: Visit, tabs: Tabs, list: ListReporter) {
    this.#definition = definition;
    this.#visit = visit;
    this.#tabs = tabs;
    this.#list = list;
  }

  /** Undefined while the room is open. */
  get opening(): Opening | undefined {
    return this.#opening;
  }

  get hasQuit(): boolean {
    return this.#hasQuit;
  }

  async perform(action: TabCommand): Promise<void> {
    this.#hasQuit = action === 'quit';
    switch (action) {
      case 'open':
        this.#openingOfFirstTab = this.#opening;
        await this.#tabs.openSecond();
        // An application may refuse a second tab.
        this.#opening = { ...firstTry('address'), action };
        return;
      case 'close':
        await this.#tabs.closeSecond(() => this.#onReturnToFirstTab());
        break;
      case 'reload':
        this.#opening = firstTry('reload');
        break;
      default:
        await this.#tabs[action]();
        if (action === 'launch') this.#opening = firstTry('address');
    }
    report({ type: 'tab', action });
  }

  #onReturnToFirstTab(): void {
    this.#opening = this.#openingOfFirstTab;
    if (this.#opening === undefined) user.subscribed(this.#visit.room);
  }

  async reopen({ needs, delayMs, action }: Opening): Promise<void> {
    try {
      await this.open(needs);
      user.subscribed(this.#visit.room);
      if (action !== undefined) report({ type: 'tab', action });
    } catch (error) {
      reportFailure('open', error);
      if (this.#opening === undefined) return;
      const dueMs = performance.now() + delayMs + (error instanceof RateLimited ? error.retryAfterMs : 0);
      const next = this.#opening.needs === 'room' ? 'room' : 'address';
      this.#opening = { needs: next, dueMs, delayMs: Math.min(2 * delayMs, retryMs.max), action };
    }
  }

  async open(needs: Opening['needs']): Promise<void> {
    await this.#tabs.launch();
    const page = this.#tabs.front;
    if (page === undefined) throw new Error('the browser has closed');
    if (needs === 'reload' || needs === 'address') {
      const isReload = needs === 'reload' && page.url().startsWith('http');
      const response = await (isReload ? page.reload() : page.goto(this.#definition.url));
      if (response?.status() === 429) throw new RateLimited(response.headers());
    }
    await this.#definition.open?.(page, this.#visit);
    this.#opening = undefined;
    this.#list.seekAfterOpening();
  }

  /** The application may also replace its document by itself, for example with its login form. */
  onDocument(): void {
    if (this.#opening?.needs === 'room') this.#opening = undefined;
    this.#opening ??= firstTry(this.#tabs.front?.url().startsWith('http') ? 'login' : 'address');
  }

  onRoomClosed(): void {
    this.#opening ??= { ...firstTry('room'), dueMs: performance.now() + closedRoomWaitMs };
  }

  onList(entries: readonly ShownEntry[]): void {
    if (this.#opening?.needs === 'room' && entries.length > 0) this.#opening = undefined;
  }
}
