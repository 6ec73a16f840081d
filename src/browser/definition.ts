/** The argument of `definePage`, and its check. */
import type { BrowserType, Locator, Page } from 'playwright-core';
import type { Population } from '../user/index.ts';

export interface Visit<Setup = unknown> {
  /** The user's name, such as `c1`. */
  readonly name: string;
  /** A page has one room. */
  readonly room: string;
  /** The result of `setup`, which another client program may have defined. */
  readonly setup: Setup;
}

export interface TypedMessage {
  /** The first word of `text`. It is unique, and the same in each edit. */
  readonly id: string;
  readonly text: string;
}

export interface ShownMessage {
  readonly id: string;
  /** The match of `messages` that shows it. It finds nothing while an editor replaces the text. */
  readonly message: Locator;
}

export interface PageDefinition<Setup = unknown> {
  /** Each tab goes here first. Its origin is a secure context, also with `http:`. */
  url: string;
  /** Creates accounts and rooms, and returns JSON. It runs once per run, before any login. */
  setup?: ((population: Population) => Setup | PromiseLike<Setup>) | undefined;
  /**
   * Logs in, and opens the room. It runs again after a reload, in a second tab and after a restart, when the user may
   * still be logged in. After an error, the tab goes to `url` again.
   */
  open?: ((page: Page, visit: Visit<Setup>) => unknown) | undefined;
  /**
   * Types and submits a message. It is acknowledged once this has returned, and the page shows it without `pending`.
   * Throwing `Rejected` of `tutti/user` rejects the message. Any other error leaves its outcome unknown.
   */
  send?: ((page: Page, message: TypedMessage) => unknown) | undefined;
  /** Replaces the text of the user's own message. It is acknowledged and rejected like a message. */
  edit?: ((page: Page, edit: TypedMessage & ShownMessage) => unknown) | undefined;
  /**
   * Deletes the user's own message. That is acknowledged once this has returned, and the text is gone. If the page removes
   * the text at once and restores it after a failure, wait here for the server's answer.
   */
  delete?: ((page: Page, deletion: ShownMessage) => unknown) | undefined;
  /**
   * Loads older messages, or returns false if there are none. It runs while the top of the list is in view. False if
   * the page shows all messages by itself. Without it, tutti cannot tell that a list lacks its oldest messages.
   */
  older?: ((page: Page) => unknown) | false | undefined;
  /** A CSS selector with one match for each message, which contains its text. The newest message is at the bottom. */
  messages: string;
  /**
   * A CSS selector for the mark of a local echo or a failed send: the message's element, an ancestor or a descendant.
   * Or a function that runs in the page, and tests the element. False if the page has no such mark.
   */
  // biome-ignore lint/suspicious/noExplicitAny: the types of the DOM may be missing
  pending: string | ((element: any) => unknown) | false;
  /** Options for Playwright's `launchPersistentContext`, such as `executablePath` and `viewport`. */
  launch?: Parameters<BrowserType['launchPersistentContext']>[1];
}

const requiredKeys = new Map([
  ['url', "the address of the page, such as 'http://server:3000/'"],
  ['messages', "a CSS selector for each message, such as '.message'"],
  ['pending', "a CSS selector for the mark of a local echo, such as '.sending', or false if the page has no such mark"],
]);

const typesOfKeys = new Map([
  ['url', ['a string']],
  ['setup', ['a function']],
  ['open', ['a function']],
  ['send', ['a function']],
  ['edit', ['a function']],
  ['delete', ['a function']],
  ['older', ['a function', 'false']],
  ['messages', ['a string']],
  ['pending', ['a string', 'a function', 'false']],
  ['launch', ['an object']],
]);

/** Continues the sentence "The program calls definePage …". */
export function mistakeIn(definition: Partial<PageDefinition> = {}): string | undefined {
  for (const [key, value] of Object.entries(definition)) {
    const types = typesOfKeys.get(key);
    if (types === undefined) return `with the unknown key \`${key}\`; use ${[...typesOfKeys.keys()].join(', ')}`;
    if (value !== undefined && !types.includes(typeOf(value)))
      return `with ${typeOf(value)} as \`${key}\`; pass ${types.join(' or ')}`;
  }
  for (const [key, meaning] of requiredKeys)
    if (Reflect.get(definition, key) === undefined) return `without \`${key}\`; pass ${meaning}`;
  const { url = '' } = definition;
  const isWebAddress = /^https?:\/\//.test(url) && URL.canParse(url);
  return isWebAddress ? undefined : `with "${url}" as \`url\`; pass ${requiredKeys.get('url')}`;
}

function typeOf(value: unknown): string {
  if (value === null || typeof value === 'boolean') return String(value);
  return typeof value === 'object' ? 'an object' : `a ${typeof value}`;
}
