/**
 * `tutti/browser`: a client that is a user in a real browser. Chromium runs on the client's machine, and the project's
 * own Playwright drives it. Outside tutti, `definePage` does nothing.
 */
import { defineClient, simulation } from '../user/index.ts';
import { mistakeInPage, type PageDefinition } from './definition.ts';
import { PageUser } from './page-user.ts';
import { serveScreens } from './screens.ts';
import { Tracing } from './tracing.ts';

export type { PageDefinition, ShownMessage, TypedMessage, Visit } from './definition.ts';

/**
 * Runs a user who types tutti's messages into a page, and reports the messages that the page shows. The page must
 * reconnect and retry by itself. The scenario starts the file with `exec: node user.mjs` and `role: client`. The user
 * must stay in exactly one room, and the scenario must use `count` instead of `users`.
 *
 * The function returns at once. An invalid definition does not throw: tutti reports it as an error in the test.
 *
 * @example
 * definePage({
 *   url: 'http://server:3000/',
 *   open: (page, { room }) => page.getByRole('link', { name: room }).click(),
 *   async send(page, { text }) {
 *     await page.getByLabel('Message').fill(text);
 *     await page.keyboard.press('Enter');
 *   },
 *   messages: '.message',
 *   pending: '.sending',
 * });
 */
export function definePage<Setup = unknown>(definition: PageDefinition<Setup>): void {
  if (simulation() === undefined) return;
  // The type `Setup` cannot be checked: the result of `setup` comes back as JSON, perhaps from another program.
  const untyped = definition as PageDefinition;
  const assignment = JSON.parse(process.env.TUTTI_CLIENT ?? 'null');
  const mistake = mistakeInScenario(assignment) ?? mistakeInPage(untyped);
  if (mistake === undefined) runPage(untyped, assignment.isFinalReader === true);
  else simulation()?.misused(`calls definePage ${mistake}`);
}

function mistakeInScenario(assignment: { readonly shared: boolean } | null): string | undefined {
  if (assignment === null) return 'as a server; add `role: client`';
  return assignment.shared ? 'with `users`; each page needs a machine of its own, so use `count`' : undefined;
}

function runPage(definition: PageDefinition, isReader: boolean): void {
  const { stack } = new Error();
  let pageUser: PageUser | undefined;
  const tracing = new Tracing();
  serveScreens(() => pageUser, tracing);
  defineClient<PageUser>({
    setup: definition.setup,
    reconnect: false,
    async connect({ name, rooms, setup }) {
      const [room] = rooms;
      if (room === undefined || rooms.length > 1 || pageUser?.isFollowing) {
        simulation()?.misused(needsOneRoom);
        return new Promise(() => {});
      }
      pageUser ??= new PageUser(definition, { name, room, setup }, isReader, tracing);
      const mistake = await pageUser.launch();
      if (mistake !== undefined) simulation()?.misused(`calls definePage ${mistake}`, stack);
      await pageUser.logIn();
      return pageUser;
    },
    receive: (connection, subscription) => connection.follow(subscription),
    edit: definition.edit && ((connection, message) => connection.typist.edit(message)),
    delete: definition.delete && ((connection, request) => connection.typist.delete({ versions: [], ...request })),
    close() {},
  });
}

const needsOneRoom =
  'calls definePage for a client that is not always in one room; list one in `topology.rooms`, and request no join or leave';
