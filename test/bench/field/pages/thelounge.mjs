import { definePage } from 'tutti/browser';

definePage({
  url: 'http://lounge:9000/',
  async open(page, { name, room }) {
    if (!(await page.evaluate(() => localStorage.token))) {
      await page.fill('#signin-username', name);
      await page.fill('#signin-password', 'secret123');
      await page.keyboard.press('Enter');
    }
    await page.click(`.channel-list-item[data-name="#${room}"]`);
  },
  async send(page, { text }) {
    await page.fill('#input', text);
    await page.click('#submit');
  },
  older: (page) => page.isVisible('.show-more'),
  messages: '.msg[data-type=message] .content',
  pending: false,
});
