import { call } from './matrix.mjs';

const owner = { username: 'owner', password: 'secret', auth: { type: 'm.login.dummy' } };
const { access_token: token } = await call('POST', 'register', { body: owner });
await call('POST', 'createRoom', { token, body: { preset: 'public_chat', room_alias_name: 'general' } });
