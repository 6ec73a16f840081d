/**
 * Queues the user's messages, edits and deletions, and types them into the page one by one. Each is acknowledged once the
 * list shows its result.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import type { Page } from 'playwright-core';
import { Rejected, user } from '../user/index.ts';
import { Acknowledgements, type DeletedMessage, isGone, type ListCondition, showsSettled } from './acknowledgements.ts';
import type { Alarm } from './alarm.ts';
import type { PageDefinition, TypedMessage } from './definition.ts';
import { whyUnacknowledged } from './selectors.ts';
import type { ShownEntry } from './sightings.ts';
import { reportFailure } from './simulation.ts';
import { callbackLimitMs, type Tabs } from './tabs.ts';
import { idOfText } from './texts.ts';

/** The user types the next message once the previous one is acknowledged, or after this time. */
const patienceMs = 1_000;

export class Typist {
  readonly #acknowledgements = new Acknowledgements();
  readonly #inputs: ((page: Page) => Promise<void>)[] = [];
  /** Aborts when the document in front is replaced. */
  #document = new AbortController();
  #dueMs = 0;
  #hasAcknowledged = false;
  readonly #definition: PageDefinition;
  readonly #tabs: Tabs;
  readonly #alarm: Alarm;

  constructor(definition: PageDefinition, tabs: Tabs, alarm: Alarm) {
    this.#definition = definition;
    this.#tabs = tabs;
    this.#alarm = alarm;
  }

  get hasInputs(): boolean {
    return this.#inputs.length > 0;
  }

  /** The earliest time of the next input, by `performance.now`. */
  get dueMs(): number {
    return this.#dueMs;
  }

  performInput(page: Page): Promise<void> | undefined {
    return this.#inputs.shift()?.(page);
  }

  send(text: string): void {
    this.#type((page) => this.#send(page, text));
  }

  edit({ id, text }: TypedMessage): Promise<void> {
    return this.#change(async (page) => {
      await this.#definition.edit?.(page, { id, text, message: this.#tabs.locate(page, id).first() });
      return showsSettled(text);
    });
  }

  delete({ id, versions }: DeletedMessage): Promise<void> {
    return this.#change(async (page) => {
      const message = this.#tabs.locate(page, id).first();
      await message.waitFor();
      const isDone = isGone({ id, versions }, this.#tabs.entries);
      await this.#definition.delete?.(page, { id, message });
      return isDone;
    });
  }

  onList(entries: readonly ShownEntry[]): void {
    this.#acknowledgements.onList(entries);
  }

  /** The new list acknowledges no edit or deletion that began in the old one. */
  onListRestarted(): void {
    this.#document.abort();
    this.#document = new AbortController();
  }

  #type(input: (page: Page) => Promise<void>): void {
    this.#inputs.push(input);
    this.#alarm.wake();
  }

  /** An outbox may deliver a message much later, so even one with an unknown outcome may still be acknowledged. */
  async #send(page: Page, text: string): Promise<void> {
    let timer: NodeJS.Timeout | undefined;
    try {
      await this.#definition.send?.(page, { id: idOfText(text), text });
      timer = setTimeout(() => this.#giveUp(page, text), callbackLimitMs);
    } catch (error) {
      if (error instanceof Rejected) {
        user.rejected(text, error.message);
        return;
      }
      reportFailure('send', error);
      user.unknown(text);
    }
    void this.#expect(showsSettled(text)).then(() => {
      clearTimeout(timer);
      this.#hasAcknowledged = true;
      user.acknowledged(text);
    });
  }

  /** Reports the outcome as unknown. If no message was ever acknowledged, a selector may be wrong, so it says why. */
  async #giveUp(page: Page, text: string): Promise<void> {
    user.unknown(text);
    if (this.#hasAcknowledged) return;
    const reason = await whyUnacknowledged(text, this.#definition, this.#tabs, page).catch(() => undefined);
    if (reason !== undefined) reportFailure('send', `after ${callbackLimitMs} ms, ${reason}`);
  }

  /**
   * Resolves once the page shows the result of the input. Lists of later documents do not count, because a new document
   * starts with an empty list, which would look like a successful deletion.
   */
  #change(input: (page: Page) => Promise<ListCondition>): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#type(async (page) => {
        const { signal } = this.#document;
        try {
          const isDone = await input(page);
          const expectation: ListCondition = (entries) => !signal.aborted && isDone(entries);
          void this.#expect(expectation).then(resolve);
          void sleep(callbackLimitMs).then(() => {
            this.#acknowledgements.giveUp(expectation);
            reject(new Error(`the page does not show the change within ${callbackLimitMs} ms`));
          });
        } catch (error) {
          reject(error);
          // An open editor would hide the message.
          await page.keyboard.press('Escape').catch(() => {});
        }
      });
    });
  }

  async #expect(expectation: ListCondition): Promise<void> {
    const dueMs = performance.now() + patienceMs;
    this.#dueMs = dueMs;
    await this.#acknowledgements.expect(expectation, this.#tabs.entries);
    if (this.#dueMs === dueMs) this.#dueMs = 0;
    this.#alarm.wake();
  }
}
