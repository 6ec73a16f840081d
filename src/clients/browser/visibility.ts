/** Hides and shows a tab. Chromium then does the rest: it sends the events, stops frames, and throttles timers. */
import type { CDPSession, Page } from 'playwright-core';

/** @throws Error if the tab stays visible. */
export async function hideTab(page: Page): Promise<void> {
  await setVisibility(page, false);
  // A timer polls, because a hidden page has no frames.
  await page.waitForFunction('document.hidden', undefined, { polling: 10 });
}

export function showTab(page: Page): Promise<void> {
  return setVisibility(page, true);
}

async function setVisibility(page: Page, isVisible: boolean): Promise<void> {
  const session = sessionOfPlaywright(page);
  await session.send('Emulation.setFocusEmulationEnabled', { enabled: isVisible });
  const { windowId } = await session.send('Browser.getWindowForTarget');
  const windowState = isVisible ? 'normal' : 'minimized';
  await session.send('Browser.setWindowBounds', { windowId, bounds: { windowState } });
}

/**
 * Playwright keeps each page visible by emulating the focus, and has no API to end that (microsoft/playwright#2286).
 * Only the session that has begun the emulation can end it.
 */
function sessionOfPlaywright(page: Page): Pick<CDPSession, 'send'> {
  const session = Object(page)._connection?.toImpl?.(page)?.delegate?._mainFrameSession?._client;
  if (session === undefined) throw new Error('this version of Playwright cannot hide a tab; 1.66 can');
  return session;
}
