import { definePage } from 'tutti/browser';

const password = 'secret123';

async function post(path, body) {
  const answer = await fetch(`http://web/_matrix/client/v3/${path}`, { method: 'POST', body: JSON.stringify(body) });
  return answer.json();
}

definePage({
  url: 'http://web/',
  async setup({ names }) {
    let room;
    for (const username of names) {
      const { access_token } = await post('register', { username, password, auth: { type: 'm.login.dummy' } });
      room ??= await post(`createRoom?access_token=${access_token}`, { name: 'general', preset: 'public_chat' });
      await post(`join/${room.room_id}?access_token=${access_token}`, {});
    }
  },
  async open(page, { name }) {
    const room = page.getByRole('link', { name: 'general' });
    const login = page.locator('[name=usernameInput]');
    await room.or(login).waitFor();
    if (await login.isVisible()) {
      await login.fill(name);
      await page.fill('[name=passwordInput]', password);
      await page.keyboard.press('Enter');
    }
    await room.click();
  },
  async send(page, { text }) {
    await page.fill('[data-editable-name=RoomInput]', text);
    await page.keyboard.press('Enter');
  },
  async edit(page, { text, message }) {
    await message.click({ button: 'right' });
    await page.getByText('Edit Message').click();
    await page.fill('[data-message-id] [contenteditable]', text);
    await page.keyboard.press('Enter');
  },
  async delete(page, { message }) {
    await message.click({ button: 'right' });
    await page.getByRole('button', { name: 'Delete' }).click();
    await page.click('form [type=submit]');
  },
  older: false,
  messages: '._161nxvet',
  pending: false,
});
