// A user of the chat, in Playwright's steps. No other file of the chat knows tutti.
import { definePage } from 'tutti/browser';

async function enter(field, text) {
  await field.fill(text);
  await field.press('Enter');
}

definePage({
  url: 'http://server:3000/',
  async open(page, { name, room }) {
    await page.locator('form:visible').waitFor();
    if (await page.locator('#login').isVisible()) await enter(page.getByPlaceholder('Your name'), name);
    await enter(page.getByPlaceholder('Room'), room);
    await page.getByPlaceholder('Message').waitFor();
  },
  send: (page, { text }) => enter(page.getByPlaceholder('Message'), text),
  async edit(page, { message, text }) {
    await message.locator('..').getByText('Edit', { exact: true }).click();
    await enter(page.getByPlaceholder('Message'), text);
  },
  delete: (page, { message }) => message.locator('..').getByText('Delete', { exact: true }).click(),
  async older(page) {
    if (await page.locator('#older').isHidden()) return false;
    await page.locator('#older').click();
    await page.locator('#older:enabled').waitFor({ state: 'attached' });
  },
  messages: 'li .text',
  pending: '.pending',
});
