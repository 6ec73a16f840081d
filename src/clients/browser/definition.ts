/** The argument of `definePage`, and its validation. */
import type { BrowserType, Locator, Page } from 'playwright-core';
import type { Population } from '../user/index.ts';

/** The argument of `open`. */
export interface Visit<Setup = unknown> {
  /** The user's name, such as `c1`. */
  readonly name: string;
  /** The room to open. The user stays in this room for the whole run. */
  readonly room: string;
  /** The result of `setup`, which another client program may have defined. */
  readonly setup: Setup;
}

/** The text that `send` or `edit` must type. */
export interface TypedMessage {
  /** The message's unique id, which is the first word of `text`. An edit keeps the id. */
  readonly id: string;
  readonly text: string;
}

/** The existing message that `edit` or `delete` must change. */
export interface ShownMessage {
  readonly id: string;
  /**
   * Locates the element that matches `messages` and shows this message. The locator finds nothing while an inline
   * editor replaces the message's text.
   */
  readonly message: Locator;
}

/** The argument of `definePage`. Its functions get Playwright's `Page`, whose calls time out after 10 seconds. */
export interface PageDefinition<Setup = unknown> {
  /** The `http:` or `https:` address that each tab opens first. Its origin is a secure context, even with `http:`. */
  url: string;
  /**
   * Creates accounts and rooms. It runs once per run, before any login. The result must be a JSON value, which `open`
   * gets as `visit.setup`.
   */
  setup?: ((population: Population) => Setup | PromiseLike<Setup>) | undefined;
  /**
   * Logs in, and opens the room. It runs again after a reload, in a second tab and after a restart of the browser, so
   * the user may already be logged in. If it throws, tutti retries it, usually after loading `url` again.
   */
  open?: ((page: Page, visit: Visit<Setup>) => unknown) | undefined;
  /**
   * Types and submits a message. The message counts as acknowledged once this function has returned and the page shows
   * the message without the `pending` mark. Throw `Rejected` from `tutti/user` to report a rejection. The outcome is
   * unknown after any other error, or if the message is not acknowledged within 10 seconds.
   */
  send?: ((page: Page, message: TypedMessage) => unknown) | undefined;
  /** Replaces the text of the user's own message. The edit counts as acknowledged or rejected as with `send`. */
  edit?: ((page: Page, edit: TypedMessage & ShownMessage) => unknown) | undefined;
  /**
   * Deletes the user's own message. The deletion counts as acknowledged once this function has returned and the text is
   * gone. If the page removes the text at once and restores it after a failure, wait here for the server's answer.
   */
  delete?: ((page: Page, deletion: ShownMessage) => unknown) | undefined;
  /**
   * Loads older messages, or returns false if there are none. It runs while the top of the list is in view. Set
   * `older: false` if the page always shows all messages. Without `older`, tutti cannot detect that a list lacks its
   * oldest messages.
   */
  older?: ((page: Page) => unknown) | false | undefined;
  /**
   * A CSS selector that matches one element for each message. The element must contain the message's text, and the
   * newest message must be at the bottom of the screen. Playwright's selector extensions do not work here.
   */
  messages: string;
  /**
   * Identifies a local echo or a failed send. Pass a CSS selector that matches the message's element, an ancestor or a
   * descendant. Or pass a function that runs in the page, gets the message's element, and returns whether the message
   * is pending. Pass false if the page does not mark such messages. Another user's message must not stay pending, so let
   * `messages` leave out an interrupted answer that the page marks as failed.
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

/** Returns the end of the sentence "The program calls definePage …", or undefined if the definition is valid. */
export function mistakeInPage(definition: Partial<PageDefinition> = {}): string | undefined {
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
