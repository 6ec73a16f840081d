import { createAdapter } from '@socket.io/redis-streams-adapter';
import Redis from 'ioredis';
import { Server } from 'socket.io';
import { serve } from '../shared/recovery-server.mjs';

serve({ Server, Redis, createAdapter });
