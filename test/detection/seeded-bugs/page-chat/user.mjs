import { definePage } from 'tutti/browser';

definePage({
  url: 'http://server:3000/',
  async send(page, { text }) {
    await page.locator('input').fill(text);
    await page.keyboard.press('Enter');
  },
  older: false,
  messages: 'li',
  pending: '.pending',
});
