import { io } from 'socket.io-client';
import { chat } from '../shared/recovery-client.mjs';

chat(io);
