import { defineClient } from 'tutti/user';
import { post } from '../shared/json-http.mjs';

defineClient({ retry: true, send: (_connection, { id, text }) => post('http://server:3000/add', { id, text }) });
