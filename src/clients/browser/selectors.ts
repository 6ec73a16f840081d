/** Explains the mistakes in `messages` and `pending` to the author of a page's definition. */
import type { Page } from 'playwright-core';
import type { PageDefinition } from './definition.ts';
import type { Tabs } from './tabs.ts';
import { idOfText, indexOfShownId } from './texts.ts';

/** Returns the end of the sentence "The program calls definePage …", or undefined if the selectors are valid. */
export async function invalidSelectorIn(definition: PageDefinition, page: Page): Promise<string | undefined> {
  for (const key of ['messages', 'pending'] as const) {
    const selector = definition[key];
    if (typeof selector !== 'string') continue;
    const check = `try { document.querySelector(${JSON.stringify(selector)}); true } catch { false }`;
    if (await page.evaluate(check)) continue;
    return `with "${selector}" as \`${key}\`, which is no CSS selector; Playwright's extensions do not work there`;
  }
  return undefined;
}

/** The reason why the sender's page does not show a text as sent. */
export async function whyUnacknowledged(text: string, { messages, pending }: PageDefinition, tabs: Tabs, page: Page) {
  const id = idOfText(text);
  const entry = tabs.entries.find((each) => indexOfShownId(each.text, id) >= 0);
  if (entry?.pending) {
    const mark = typeof pending === 'string' ? `\`pending\` ("${pending}")` : '`pending`';
    return `${mark} still marks ${id}; it must match only until the server has acknowledged a message`;
  }
  if (entry !== undefined) return `the page shows ${id} as "${entry.text}", without the word after the id`;
  const matchCount = await tabs.countMatches(page);
  if ((await tabs.locate(page, id).count()) > 0)
    return `\`messages\` matches ${id}, but tutti cannot read it; a function as \`pending\` must not throw`;
  const place = await tabs.findText(page, id);
  const matches = matchCount === 0 ? 'no visible element' : `no element with ${id}, only ${matchCount} without it`;
  const where =
    place === undefined
      ? `no other element has ${id} either, so check that \`send\` submits it`
      : `${id} is in "${place}"`;
  return `\`messages\` ("${messages}") matches ${matches}; ${where}`;
}
