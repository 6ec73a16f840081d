/**
 * A person in front of a page, who does one thing at a time: uses the tabs, opens the room, types, or looks for older
 * messages, in this order of urgency. The page reconnects and retries by itself.
 */

import { type Subscription, user } from '../user/index.ts';
import { Alarm } from './alarm.ts';
import type { PageDefinition, Visit } from './definition.ts';
import { ListReporter } from './list-reporter.ts';
import { RoomOpener, type TabCommand } from './room-opener.ts';
import { invalidSelectorIn } from './selectors.ts';
import { listen, report, reportFailure } from './simulation.ts';
import { Tabs } from './tabs.ts';
import type { Tracing } from './tracing.ts';
import { Typist } from './typist.ts';

/** tutti waits 30 s for all logins. A hanging login must be reported earlier, so that tutti can give the reason. */
const loginLimitMs = 25_000;

export class PageUser {
  readonly tabs: Tabs;
  readonly typist: Typist;
  readonly #definition: PageDefinition;
  readonly #visit: Visit;
  readonly #alarm = new Alarm();
  readonly #list: ListReporter;
  readonly #opener: RoomOpener;
  readonly #actions: TabCommand[] = [];
  #isHalted = false;

  constructor(definition: PageDefinition, visit: Visit, isReader: boolean, tracing: Tracing) {
    this.#definition = definition;
    this.#visit = visit;
    this.tabs = new Tabs(definition, !isReader, tracing, {
      onDocument: () => this.#onDocument(),
      onList: () => this.#onList(),
      onRoomClosed: () => this.#onRoomClosed(),
    });
    this.typist = new Typist(definition, this.tabs, this.#alarm);
    this.#list = new ListReporter(definition.older, this.tabs, isReader);
    this.#opener = new RoomOpener(definition, visit, this.tabs, this.#list);
  }

  get isFollowing(): boolean {
    return this.#list.isFollowing;
  }

  get isOpening(): boolean {
    return this.#opener.opening !== undefined;
  }

  /** Starts the browser. Returns a mistake in the definition that only a browser can find. */
  async launch(): Promise<string | undefined> {
    await this.tabs.launch();
    const page = this.tabs.front;
    return page?.url() === 'about:blank' ? invalidSelectorIn(this.#definition, page) : undefined;
  }

  /** Opens the page and its room for the first time. */
  async logIn(): Promise<void> {
    while (this.#isHalted) await this.#alarm.sleepUntil(undefined);
    const onLimit = () => reportFailure('connect', `\`open\` has not returned within ${loginLimitMs} ms`);
    const timer = setTimeout(onLimit, loginLimitMs);
    await this.#opener.open('address').finally(() => clearTimeout(timer));
  }

  /** Stops the user from starting any further action. */
  halt(): void {
    this.#isHalted = true;
  }

  /** Reports the list, and performs tutti's requests, for the rest of the process. */
  async follow({ deliver }: Subscription<unknown>): Promise<never> {
    this.#list.follow(deliver);
    listen('tab', ({ action }: { action: TabCommand }) => {
      this.#actions.push(action);
      this.#alarm.wake();
    });
    if (this.#definition.send !== undefined) user.on('broadcast', ({ text }) => this.typist.send(text));
    user.subscribed(this.#visit.room);
    this.#list.report();
    for (;;) await this.#next();
  }

  async #next(): Promise<void> {
    if (this.#isHalted) return this.#alarm.sleepUntil(undefined);
    const action = this.#actions.shift();
    if (action !== undefined)
      return this.#opener.perform(action).catch((error) => reportFailure(`tab ${action}`, error));
    if (this.#opener.hasQuit || this.tabs.isHidden) return this.#alarm.sleepUntil(undefined);
    const nowMs = performance.now();
    const opening = this.#opener.opening;
    const page = this.tabs.front;
    if (opening !== undefined)
      return nowMs < opening.dueMs ? this.#alarm.sleepUntil(opening.dueMs) : this.#opener.reopen(opening);
    if (page === undefined) return this.#alarm.sleepUntil(undefined);
    if (this.typist.hasInputs)
      return nowMs < this.typist.dueMs ? this.#alarm.sleepUntil(this.typist.dueMs) : this.typist.performInput(page);
    const { seekingDueMs } = this.#list;
    const isSeekingDue = seekingDueMs !== undefined && nowMs >= seekingDueMs;
    return isSeekingDue ? this.#list.seekStart(page) : this.#alarm.sleepUntil(seekingDueMs);
  }

  #onDocument(): void {
    this.#opener.onDocument();
    this.#restartList();
  }

  #onRoomClosed(): void {
    this.#opener.onRoomClosed();
    this.#restartList();
  }

  #restartList(): void {
    this.typist.onListRestarted();
    this.#list.restart();
    if (this.isFollowing) report({ type: 'reloaded', room: this.#visit.room });
    this.#alarm.wake();
  }

  #onList(): void {
    const { entries } = this.tabs;
    this.#opener.onList(entries);
    this.#list.show(entries);
    this.typist.onList(entries);
    this.#list.seekAfterChange();
    this.#alarm.wake();
  }
}
