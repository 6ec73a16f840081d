/** The browser of one user: its tabs, and the list that the tab in front shows. */
import { readFileSync } from 'node:fs';
import type { BrowserContext, ConsoleMessage, Frame, Locator, Page } from 'playwright-core';
import { launchChromium } from './chromium.ts';
import type { PageDefinition } from './definition.ts';
import type { ListSighting, ShownEntry, ShownRow, WatchedWindow } from './sightings.ts';
import type { Tracing } from './tracing.ts';
import { hideTab, showTab } from './visibility.ts';

/** The time limit of each call of Playwright. Computing takes no virtual time, so a large page needs no more. */
export const callbackLimitMs = 10_000;

export interface TabListener {
  /** Another document has come to the front, or none is left. Its list is empty. */
  onDocument(): void;
  onList(): void;
  /** The document shows something else in place of the room, such as a login form. */
  onRoomClosed(): void;
}

export class Tabs {
  readonly #definition: PageDefinition;
  readonly #followsNewest: boolean;
  readonly #tracing: Tracing;
  readonly #listener: TabListener;
  #context: BrowserContext | undefined;
  /** The last one is in front. */
  #pages: Page[] = [];
  /** The frames of the tab in front that show messages. */
  readonly #sightings = new Map<Frame, ListSighting>();
  readonly #crashed = new WeakSet<Page>();
  #isHidden = false;

  constructor(definition: PageDefinition, followsNewest: boolean, tracing: Tracing, listener: TabListener) {
    this.#tracing = tracing;
    this.#definition = definition;
    this.#followsNewest = followsNewest;
    this.#listener = listener;
  }

  /** Undefined while the browser is closed. */
  get front(): Page | undefined {
    return this.#pages.at(-1);
  }

  get hasCrashed(): boolean {
    return this.front !== undefined && this.#crashed.has(this.front);
  }

  get hasSecond(): boolean {
    return this.#pages.length > 1;
  }

  get isHidden(): boolean {
    return this.#isHidden;
  }

  get entries(): readonly ShownEntry[] {
    return [...this.#sightings.values()].flatMap(({ entries }) => entries);
  }

  get overflows(): boolean {
    return [...this.#sightings.values()].some(({ overflows }) => overflows);
  }

  /** The elements of a message in the tab in front. */
  locate(page: Page, id: string): Locator {
    return this.#listFrame(page).locator(`message=${patternOfId(id).source}`);
  }

  countMatches(page: Page): Promise<number> {
    return this.#listFrame(page).locator(this.#definition.messages).filter({ visible: true }).count();
  }

  /** The list at this moment, with boxes in the tab's viewport. The row with `index` first comes into view. */
  async rows(page: Page, index?: number): Promise<readonly ShownRow[]> {
    const frame = this.#listFrame(page);
    const rows = await frame.evaluate((nth) => (globalThis as Partial<WatchedWindow>).tuttiRows?.(nth) ?? [], index);
    const origin = frame === page.mainFrame() ? undefined : await (await frame.frameElement()).boundingBox();
    const { x = 0, y = 0 } = origin ?? {};
    return rows.map(({ box, ...entry }) => ({
      ...entry,
      box: { ...box, x: box.x + x, y: box.y + y },
    }));
  }

  /** A selector for any element with the id, whether or not `messages` matches it. */
  async findText(page: Page, id: string): Promise<string | undefined> {
    const find = (pattern: string) => (globalThis as Partial<WatchedWindow>).tuttiFind?.(pattern);
    const frames = page.frames().filter((frame) => frame.url() !== '');
    const places = await Promise.all(frames.map((frame) => frame.evaluate(find, patternOfId(id).source)));
    return places.find((place) => place !== undefined);
  }

  /** Returns whether the list has moved. */
  scroll(page: Page, direction: -1 | 1): Promise<boolean> {
    return this.#listFrame(page).evaluate((by) => (globalThis as unknown as WatchedWindow).tuttiScroll(by), direction);
  }

  jump(page: Page, end: 'top' | 'bottom'): Promise<void> {
    return this.#listFrame(page).evaluate((to) => (globalThis as unknown as WatchedWindow).tuttiJump(to), end);
  }

  /** Starts the browser with one empty tab, unless it runs. */
  async launch(): Promise<void> {
    if (this.#context !== undefined) return;
    const context = await launchChromium(this.#definition);
    context.setDefaultTimeout(callbackLimitMs);
    context.on('close', () => this.#onClose());
    await context.exposeBinding('tuttiSees', ({ page, frame }, sighting) => this.#onSighting(page, frame, sighting));
    await context.addInitScript(watcherScript(this.#definition, this.#followsNewest));
    await this.#tracing.onLaunch(context);
    this.#context = context;
    this.#bringToFront(context.pages()[0] ?? (await context.newPage()));
  }

  async quit(): Promise<void> {
    // Closing the context alone would skip `pagehide`, in which pages save their state.
    for (const page of this.#pages.toReversed()) await page.goto('about:blank').catch(() => {});
    await this.#tracing.beforeQuit();
    const context = this.#context;
    this.#context = undefined;
    await context?.close();
  }

  async openSecond(): Promise<void> {
    if (this.#context === undefined || this.#pages.length !== 1) return;
    await this.hide();
    this.#bringToFront(await this.#context.newPage());
  }

  /** `onReturn` runs before the first tab reports its list. */
  async closeSecond(onReturn: () => void): Promise<void> {
    const [first, second] = this.#pages;
    if (first === undefined || second === undefined) return;
    this.#pages = [first];
    this.#onDocument();
    onReturn();
    await second.close();
    await showTab(first);
    for (const frame of first.frames()) await frame.evaluate('globalThis.tuttiLook?.()');
  }

  async hide(): Promise<void> {
    if (this.front === undefined) return;
    this.#isHidden = true;
    await hideTab(this.front);
  }

  async show(): Promise<void> {
    if (this.front === undefined || !this.#isHidden) return;
    this.#isHidden = false;
    await showTab(this.front);
  }

  #listFrame(page: Page): Frame {
    return [...this.#sightings.keys()].at(-1) ?? page.mainFrame();
  }

  #bringToFront(page: Page): void {
    page.on('pageerror', (error) => console.log(`page error: ${describeError(error)}`));
    page.on('console', (line) => {
      if (line.type() === 'error') console.log(`console error: ${describeLine(line)}`);
    });
    page.on('crash', () => {
      this.#crashed.add(page);
      console.log('page error: the tab has crashed');
    });
    page.on('framedetached', (frame) => {
      if (this.#sightings.delete(frame)) this.#listener.onList();
    });
    this.#pages.push(page);
    this.#isHidden = false;
    this.#onDocument();
  }

  #onSighting(page: Page, frame: Frame, sighting: ListSighting): void {
    if (page !== this.front) return;
    if (sighting.change === 'document' && frame === page.mainFrame()) {
      this.#onDocument();
      return;
    }
    if (sighting.change === 'closed') {
      this.#sightings.delete(frame);
      this.#listener.onRoomClosed();
      return;
    }
    if (sighting.entries.length > 0) this.#sightings.set(frame, sighting);
    else if (!this.#sightings.delete(frame)) return;
    this.#listener.onList();
  }

  #onClose(): void {
    if (this.#context !== undefined) console.log('page error: the browser has crashed');
    this.#context = undefined;
    this.#pages = [];
    this.#onDocument();
  }

  #onDocument(): void {
    this.#sightings.clear();
    this.#listener.onDocument();
  }
}

/** A timeline quotes only the first line, so that also names the file and line of the error. */
function describeError({ stack, message }: Error): string {
  const place = /^\s+at .*?([^/\s]+:\d+):\d+\)?$/m.exec(stack ?? '')?.[1];
  const text = stack || message;
  return place === undefined ? text : text.replace(/$/m, () => ` (${place})`);
}

/** Chromium's text for a failed request lacks the address. */
function describeLine(line: ConsoleMessage): string {
  const text = line.text();
  return text.startsWith('Failed to load resource') ? `${text} (${line.location().url})` : text;
}

function patternOfId(id: string): RegExp {
  return new RegExp(`${RegExp.escape(id)}(?!\\.?\\d)`);
}

function watcherScript({ messages, pending }: PageDefinition, followsNewest: boolean): string {
  const watcher = readFileSync(new URL('dom/watcher.js', import.meta.url), 'utf8');
  const options = `${JSON.stringify(messages)}, ${expressionOf(pending)}, ${followsNewest}`;
  return `(() => { ${watcher}; watch(${options}); })()`;
}

/** The source of a method, `pending(element) { … }`, is no expression. */
function expressionOf(pending: PageDefinition['pending']): string {
  if (typeof pending !== 'function') return JSON.stringify(pending);
  return /^pending\s*\(/.test(String(pending)) ? `function ${pending}` : String(pending);
}
