import { definePage } from 'tutti/browser';

async function send(page, { text }) {
  await page.fill('#send-message-input', text);
  await page.keyboard.press('Enter');
}

async function choose(page, message, item) {
  await message.hover();
  await message.locator('.menuTrigger a').click();
  await page.locator('.menu').getByText(item, { exact: true }).click();
}

definePage({
  url: 'http://tinode:6060/',
  async open(page, { name }) {
    if (!(await page.evaluate(() => localStorage['auth-token']))) {
      await page.click('#save-token');
      await page.fill('#inputLogin', `user${name}`);
      await page.locator('input[type=password]').fill('secret123');
      await page.keyboard.press('Enter');
    }
    await page.locator('.contact-box').getByText('general').click();
  },
  send,
  async edit(page, { text, message }) {
    await choose(page, message, 'Edit');
    await send(page, { text });
  },
  delete: (page, { message }) => choose(page, message, 'Delete for All'),
  older: false,
  messages: '.bubble',
  pending: (bubble) => /^(sending|failed)/.test(bubble.querySelector('.timestamp')?.textContent),
});
