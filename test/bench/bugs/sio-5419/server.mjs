import Redis from 'ioredis';
import { Server } from 'socket.io';
import { serve } from '../shared/recovery-server.mjs';

const { createAdapter } = await import(process.env.VERSION);
serve({ Server, Redis, createAdapter });
