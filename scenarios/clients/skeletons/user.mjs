// A user of your web application, in Playwright's steps. Adapt the steps and the two selectors.
// node_modules/tutti/scenarios/manual/pages.md also has `setup`, `edit`, `delete` and `older`.
import { definePage } from 'tutti/browser';

const { SERVER, HOST_RULES = '' } = process.env;

definePage({
  url: SERVER,
  // Logs in, and opens the room. It also runs after a reload, when the user may still be logged in.
  async open(page, { name, room }) {
    const login = page.getByLabel('Name');
    const link = page.getByRole('link', { name: room });
    await login.or(link).waitFor();
    if (await login.isVisible()) {
      await login.fill(name);
      await login.press('Enter');
    }
    await link.click();
  },
  async send(page, { text }) {
    await page.getByLabel('Message').fill(text);
    await page.keyboard.press('Enter');
  },
  // One match for each message.
  messages: '.message',
  // The mark of a message that the server has not acknowledged, or false if the page has none.
  pending: '.sending',
  // Leads an address to a program, as in 'MAP localhost:8080 web:80, MAP api.example.com api'.
  launch: { args: [`--host-resolver-rules=${HOST_RULES}`] },
});
