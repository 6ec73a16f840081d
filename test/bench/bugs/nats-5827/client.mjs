import { jetstreamManager } from '@nats-io/jetstream';
import { connect } from '@nats-io/transport-node';
import { chat } from '../shared/jetstream-client.mjs';

await chat({ connect, jetstreamManager }, ['nats1', 'nats2', 'nats3']);
