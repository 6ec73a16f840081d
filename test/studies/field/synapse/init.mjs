import { alias, call } from './matrix.mjs';

for (const username of ['c1', 'c2']) {
  const body = { username, password: 'secret', auth: { type: 'm.login.dummy' } };
  const { access_token: token } = await call('POST', 'register', { body });
  if (username === 'c1')
    await call('POST', 'createRoom', { token, body: { preset: 'public_chat', room_alias_name: 'general' } });
  else await call('POST', `join/${alias('general')}`, { token, body: {} });
}
