import { connect } from 'node:net';
import { user } from 'tutti/user';
import { receive, send } from '../shared/lines.mjs';

const socket = connect(3000, 'server');

receive(socket, ({ confirmed, said }) => (confirmed ? user.acknowledged(confirmed) : user.delivered('general', said)));
user.on('broadcast', ({ text }) => send(socket, text));
