import { defineClient } from 'tutti/user';
import { connect } from './jobs.mjs';

defineClient({ connect, send: ({ jetstream }, { text }) => jetstream.publish('jobs', text), retry: true });
