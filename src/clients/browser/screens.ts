/**
 * Answers tutti's requests for a screenshot and for a Playwright trace. tutti sends them only in a replay, or after an
 * error. It highlights the messages on the screenshot afterwards, so the page itself is not changed.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { CDPSession, Page } from 'playwright-core';
import type { PageUser } from './page-user.ts';
import { renderMs } from './room-list.ts';
import type { ShownRow, ViewportBox } from './sightings.ts';
import { listen, reasonOf, report } from './simulation.ts';
import type { Tabs } from './tabs.ts';
import { indexOfShownId, keyOfRow } from './texts.ts';
import type { Tracing } from './tracing.ts';

/** Bounds the scrolling, because tutti waits only 30 s for a screenshot. */
const maxScrollSteps = 200;

interface WantedMessage {
  readonly id: string;
  /** The ids of the messages that belong above this message. */
  readonly older: readonly string[];
}

type ScreenRequest =
  | { readonly action: 'capture'; readonly wanted: readonly WantedMessage[] }
  | { readonly action: 'start-trace' | 'end-trace' };

/** `userOf` returns undefined until the setup has ended. */
export function serveScreens(userOf: () => PageUser | undefined, tracing: Tracing): void {
  listen('screen', async (request: ScreenRequest) => {
    if (request.action === 'start-trace') return tracing.start();
    userOf()?.halt();
    const answer =
      request.action === 'capture'
        ? { type: 'screen', sightings: [], ...(await capture(userOf(), request.wanted).catch(withoutScreenshot)) }
        : { type: 'trace-end', problem: await tracing.end() };
    report({ type: 'page', answer });
  });
}

function withoutScreenshot(error: unknown) {
  return { remark: `the screenshot has failed: ${reasonOf(error).split('\n', 1)}` };
}

async function capture(user: PageUser | undefined, wanted: readonly WantedMessage[]) {
  const page = user?.tabs.front;
  if (user === undefined || page === undefined) return { remark: 'its browser is closed, or is starting' };
  const { tabs, isOpening } = user;
  if (tabs.hasCrashed) return { remark: 'its tab has crashed' };
  const remarks = [
    ...(tabs.hasSecond ? ['this is its second tab'] : []),
    ...(tabs.isHidden ? ['the tab is hidden, so the user does not see this'] : []),
    ...(isOpening ? ['the room is not open yet'] : []),
  ];
  const session = await freeze(page);
  // A hidden tab paints nothing.
  await tabs.show();
  if (wanted[0] !== undefined && tabs.overflows) await seek(tabs, page, session, wanted[0]);
  const sightings = await findMessages(tabs, page, wanted);
  // Playwright's own screenshot waits for fonts, and the network is gone.
  const { data: png } = await session.send('Page.captureScreenshot');
  return { png, remark: remarks.join('; ') || undefined, sightings };
}

/** Stops the page's scripts, input and loading, so that an action in progress cannot change the screenshot. */
async function freeze(page: Page): Promise<CDPSession> {
  const session = await page.context().newCDPSession(page);
  await Promise.all([
    session.send('Input.setIgnoreInputEvents', { ignore: true }),
    // A navigation that is under way would hold back all other calls.
    session.send('Page.stopLoading'),
    session.send('Emulation.setScriptExecutionDisabled', { value: true }),
  ]);
  return session;
}

/**
 * Scrolls until the message or its place is in the DOM. A virtualized list has only the rows near the viewport, and
 * renders other rows with its scripts, so scripts are enabled meanwhile.
 */
async function seek(tabs: Tabs, page: Page, session: CDPSession, message: WantedMessage): Promise<void> {
  for (let step = 0; step < maxScrollSteps; step++) {
    const rows = await tabs.rows(page);
    const above = indexOfRowAbove(rows, message);
    const hasRowBelow = rows.slice(above + 1).some(({ text }) => keyOfRow(text) !== undefined);
    if (rows.some((row) => hasId(row, message.id)) || (above >= 0 && hasRowBelow)) break;
    await session.send('Emulation.setScriptExecutionDisabled', { value: false });
    if (!(await tabs.scroll(page, above < 0 ? -1 : 1))) break;
    await sleep(renderMs);
  }
  await session.send('Emulation.setScriptExecutionDisabled', { value: true });
}

/** Scrolls to the first wanted message, or to where it belongs, and returns the location of each wanted message. */
async function findMessages(tabs: Tabs, page: Page, wanted: readonly WantedMessage[]) {
  const [first] = wanted;
  if (first === undefined) return [];
  const before = await tabs.rows(page);
  const shown = before.findLastIndex((row) => hasId(row, first.id));
  const rows = await tabs.rows(page, shown >= 0 ? shown : Math.max(0, indexOfRowAbove(before, first)));
  const sightings = wanted.map(async (message) => {
    const { id } = message;
    const elements = rows.filter((row) => hasId(row, id)).map(({ box, pending }) => ({ ...box, isPending: pending }));
    if (elements.length > 0) return { id, elements };
    return { id, elements, gap: gapOf(rows, message), elsewhere: await tabs.findText(page, id) };
  });
  return Promise.all(sightings);
}

function hasId({ text }: ShownRow, id: string): boolean {
  return indexOfShownId(text, id) >= 0;
}

function indexOfRowAbove(rows: readonly ShownRow[], { older }: WantedMessage): number {
  return rows.findLastIndex((row) => older.some((id) => hasId(row, id)));
}

/** A line between the neighbours of a missing message. Undefined if the list does not reach back to its place. */
function gapOf(rows: readonly ShownRow[], message: WantedMessage): ViewportBox | undefined {
  const index = indexOfRowAbove(rows, message);
  const above = rows[index]?.box;
  const below = rows[index + 1]?.box;
  if (above === undefined) return below && message.older.length === 0 ? { ...below, height: 0 } : undefined;
  const bottom = above.y + above.height;
  return { ...above, y: below?.height ? (bottom + below.y) / 2 : bottom, height: 0 };
}
