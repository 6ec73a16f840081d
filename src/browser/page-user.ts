/**
 * A person in front of a page, who does one thing at a time: uses the tabs, opens the room, types, or looks for older
 * messages, in this order of urgency. The page reconnects and retries by itself.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Page } from 'playwright-core';
import { Refused, type Subscription, user } from '../user/index.ts';
import { Confirmations, type DeletedMessage, type Expectation, isGone, isSettled } from './confirmations.ts';
import type { PageDefinition, TypedMessage, Visit } from './definition.ts';
import { loadMs, RoomList } from './room-list.ts';
import { invalidSelectorIn, whyUnconfirmed } from './selectors.ts';
import { listen, report, reportFailure } from './simulation.ts';
import { stepLimitMs, Tabs } from './tabs.ts';
import { idOf } from './texts.ts';
import type { Tracing } from './tracing.ts';

type TabAction = 'reload' | 'open' | 'close' | 'hide' | 'show' | 'quit' | 'launch';

/** The user types on once a message is confirmed, or after this time. */
const patienceMs = 1_000;

/** The delay before the user tries again to open the room. It doubles. */
const retryMs = { min: 1_000, max: 4_000 };

/** tutti waits 30 s for all logins, and must know before why one hangs. */
const loginLimitMs = 25_000;

/**
 * `needs` is the next step toward an open room. `room`: the page has closed the room within its document. The user
 * never reloads then, because that would cure a page that has crashed.
 */
interface Opening {
  readonly needs: 'address' | 'reload' | 'login' | 'room';
  readonly dueMs: number;
  readonly delayMs: number;
  /** The fault that has its effect once the room is open. */
  readonly action?: TabAction | undefined;
}

function firstTry(needs: Opening['needs']): Opening {
  return { needs, dueMs: 0, delayMs: retryMs.min };
}

export class PageUser {
  readonly tabs: Tabs;
  readonly #definition: PageDefinition;
  readonly #visit: Visit;
  readonly #isReader: boolean;
  readonly #confirmations = new Confirmations();
  readonly #actions: TabAction[] = [];
  readonly #typing: ((page: Page) => Promise<void>)[] = [];
  #list: RoomList;
  #deliver: Subscription<unknown>['deliver'] | undefined;
  /** Undefined while the room is open. */
  #opening: Opening | undefined;
  #openingOfFirstTab: Opening | undefined;
  /** Aborts when the document in front is replaced. */
  #document = new AbortController();
  #typingDueMs = 0;
  #seekingDueMs: number | undefined;
  #hasQuit = false;
  #hasConfirmed = false;
  #isHalted = false;
  #wake = () => {};

  constructor(definition: PageDefinition, visit: Visit, isReader: boolean, tracing: Tracing) {
    this.#definition = definition;
    this.#visit = visit;
    this.#isReader = isReader;
    this.#list = new RoomList(definition.older, isReader);
    this.tabs = new Tabs(definition, !isReader, tracing, {
      onDocument: () => this.#onDocument(),
      onList: () => this.#onList(),
      onRoomClosed: () => this.#onRoomClosed(),
    });
  }

  get isFollowing(): boolean {
    return this.#deliver !== undefined;
  }

  get isOpening(): boolean {
    return this.#opening !== undefined;
  }

  /** Starts the browser. Returns a mistake in the definition that only a browser can find. */
  async launch(): Promise<string | undefined> {
    await this.tabs.launch();
    const page = this.tabs.front;
    return page?.url() === 'about:blank' ? invalidSelectorIn(this.#definition, page) : undefined;
  }

  /** The first visit. */
  async logIn(): Promise<void> {
    while (this.#isHalted) await this.#sleepUntil(undefined);
    const onLimit = () => reportFailure('connect', `\`open\` has not returned within ${loginLimitMs} ms`);
    const timer = setTimeout(onLimit, loginLimitMs);
    await this.#open('address').finally(() => clearTimeout(timer));
  }

  /** The user begins nothing new. */
  halt(): void {
    this.#isHalted = true;
  }

  /** Reports the list, and performs tutti's requests, for the rest of the process. */
  async follow({ deliver }: Subscription<unknown>): Promise<never> {
    this.#deliver = deliver;
    listen('tab', ({ action }: { action: TabAction }) => {
      this.#actions.push(action);
      this.#wake();
    });
    if (this.#definition.send !== undefined)
      user.on('broadcast', ({ text }) => this.#type((page) => this.#send(page, text)));
    user.subscribed(this.#visit.room);
    this.#reportList();
    for (;;) await this.#next();
  }

  edit({ id, text }: TypedMessage): Promise<void> {
    return this.#change(async (page) => {
      await this.#definition.edit?.(page, { id, text, message: this.tabs.locate(page, id).first() });
      return isSettled(text);
    });
  }

  delete({ id, versions }: DeletedMessage): Promise<void> {
    return this.#change(async (page) => {
      const message = this.tabs.locate(page, id).first();
      await message.waitFor();
      const isDone = isGone({ id, versions }, this.tabs.entries);
      await this.#definition.delete?.(page, { id, message });
      return isDone;
    });
  }

  async #next(): Promise<void> {
    if (this.#isHalted) return this.#sleepUntil(undefined);
    const action = this.#actions.shift();
    if (action !== undefined) return this.#perform(action).catch((error) => reportFailure(`tab ${action}`, error));
    if (this.#hasQuit || this.tabs.isHidden) return this.#sleepUntil(undefined);
    const nowMs = performance.now();
    const opening = this.#opening;
    const page = this.tabs.front;
    if (opening !== undefined) return nowMs < opening.dueMs ? this.#sleepUntil(opening.dueMs) : this.#reopen(opening);
    if (page === undefined) return this.#sleepUntil(undefined);
    if (this.#typing.length > 0)
      return nowMs < this.#typingDueMs ? this.#sleepUntil(this.#typingDueMs) : this.#typing.shift()?.(page);
    const isSeekingDue = this.#seekingDueMs !== undefined && nowMs >= this.#seekingDueMs;
    return isSeekingDue ? this.#seekStart(page) : this.#sleepUntil(this.#seekingDueMs);
  }

  async #perform(action: TabAction): Promise<void> {
    this.#hasQuit = action === 'quit';
    switch (action) {
      case 'open':
        this.#openingOfFirstTab = this.#opening;
        await this.tabs.openSecond();
        // An application may refuse a second tab.
        this.#opening = { ...firstTry('address'), action };
        return;
      case 'close':
        await this.tabs.closeSecond(() => this.#onReturnToFirstTab());
        break;
      case 'reload':
        this.#opening = firstTry('reload');
        break;
      default:
        await this.tabs[action]();
        if (action === 'launch') this.#opening = firstTry('address');
    }
    report({ type: 'tab', action });
  }

  #onReturnToFirstTab(): void {
    this.#opening = this.#openingOfFirstTab;
    if (this.#opening === undefined) user.subscribed(this.#visit.room);
  }

  async #reopen({ needs, delayMs, action }: Opening): Promise<void> {
    try {
      await this.#open(needs);
      user.subscribed(this.#visit.room);
      if (action !== undefined) report({ type: 'tab', action });
    } catch (error) {
      reportFailure('open', error);
      if (this.#opening === undefined) return;
      const dueMs = performance.now() + delayMs;
      const next = this.#opening.needs === 'room' ? 'room' : 'address';
      this.#opening = { needs: next, dueMs, delayMs: Math.min(2 * delayMs, retryMs.max), action };
    }
  }

  async #open(needs: Opening['needs']): Promise<void> {
    await this.tabs.launch();
    const page = this.tabs.front;
    if (page === undefined) throw new Error('the browser has closed');
    if (needs === 'reload' && page.url().startsWith('http')) await page.reload();
    else if (needs === 'reload' || needs === 'address') await page.goto(this.#definition.url);
    await this.#definition.open?.(page, this.#visit);
    this.#opening = undefined;
    this.#seekingDueMs = performance.now() + loadMs;
  }

  #type(step: (page: Page) => Promise<void>): void {
    this.#typing.push(step);
    this.#wake();
  }

  /** An outbox may deliver a message much later, so even one with an unknown outcome may still be confirmed. */
  async #send(page: Page, text: string): Promise<void> {
    let timer: NodeJS.Timeout | undefined;
    try {
      await this.#definition.send?.(page, { id: idOf(text), text });
      timer = setTimeout(() => this.#giveUp(page, text), stepLimitMs);
    } catch (error) {
      if (error instanceof Refused) {
        user.refused(text, error.message);
        return;
      }
      reportFailure('send', error);
      user.unknown(text);
    }
    void this.#expect(isSettled(text)).then(() => {
      clearTimeout(timer);
      this.#hasConfirmed = true;
      user.accepted(text);
    });
  }

  /** Once a message was confirmed, the selectors are right. */
  async #giveUp(page: Page, text: string): Promise<void> {
    user.unknown(text);
    if (this.#hasConfirmed) return;
    const reason = await whyUnconfirmed(text, this.#definition, this.tabs, page).catch(() => undefined);
    if (reason !== undefined) reportFailure('send', `after ${stepLimitMs} ms, ${reason}`);
  }

  /** Resolves once the page shows the result of the step. The empty list of a new document shows no deletion. */
  #change(step: (page: Page) => Promise<Expectation>): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#type(async (page) => {
        const { signal } = this.#document;
        try {
          const isDone = await step(page);
          const expectation: Expectation = (entries) => !signal.aborted && isDone(entries);
          void this.#expect(expectation).then(resolve);
          void sleep(stepLimitMs).then(() => {
            this.#confirmations.giveUp(expectation);
            reject(new Error(`the page does not show the change within ${stepLimitMs} ms`));
          });
        } catch (error) {
          reject(error);
          // An open editor would hide the message.
          await page.keyboard.press('Escape').catch(() => {});
        }
      });
    });
  }

  async #expect(expectation: Expectation): Promise<void> {
    const dueMs = performance.now() + patienceMs;
    this.#typingDueMs = dueMs;
    await this.#confirmations.expect(expectation, this.tabs.entries);
    if (this.#typingDueMs === dueMs) this.#typingDueMs = 0;
    this.#wake();
  }

  async #seekStart(page: Page): Promise<void> {
    const list = this.#list;
    const wasFromStart = list.isFromStart;
    this.#seekingDueMs = undefined;
    try {
      const delayMs = await list.seekStart(this.tabs, page);
      if (delayMs !== undefined) this.#seekingDueMs = performance.now() + delayMs;
    } catch (error) {
      if (list === this.#list) reportFailure('older', error);
    }
    if (list.isFromStart !== wasFromStart) this.#reportList();
  }

  /** The application may also replace its document by itself, for example with its login form. */
  #onDocument(): void {
    if (this.#opening?.needs === 'room') this.#opening = undefined;
    this.#opening ??= firstTry(this.tabs.front?.url().startsWith('http') ? 'login' : 'address');
    this.#restartList();
  }

  /** The room may come back by itself, so the user waits a moment. */
  #onRoomClosed(): void {
    this.#opening ??= { ...firstTry('room'), dueMs: performance.now() + patienceMs };
    this.#restartList();
  }

  #restartList(): void {
    this.#document.abort();
    this.#document = new AbortController();
    this.#list = this.#list.restart();
    if (this.isFollowing) report({ type: 'reloaded', room: this.#visit.room });
    this.#wake();
  }

  #onList(): void {
    const { entries } = this.tabs;
    if (this.#opening?.needs === 'room' && entries.length > 0) this.#opening = undefined;
    this.#list.show(entries);
    this.#reportList();
    this.#confirmations.onList(entries);
    // A member scrolls up only while the room is quiet.
    if (this.tabs.overflows && !this.#isReader) this.#seekingDueMs = performance.now() + 2 * loadMs;
    else this.#seekingDueMs ??= performance.now() + loadMs;
    this.#wake();
  }

  #reportList(): void {
    void this.#deliver?.({ list: this.#list.entries, fromStart: this.#list.isFromStart });
  }

  /** Also ends at `#wake`. */
  async #sleepUntil(dueMs: number | undefined): Promise<void> {
    let timer: NodeJS.Timeout | undefined;
    await new Promise<void>((resolve) => {
      this.#wake = resolve;
      if (dueMs !== undefined) timer = setTimeout(resolve, Math.ceil(dueMs - performance.now()));
    });
    clearTimeout(timer);
  }
}
