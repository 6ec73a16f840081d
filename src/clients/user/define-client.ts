/** Checks a client's definition, runs its `setup`, and starts a `Client` for each user of the process. */

import { type Assignment, Client } from './client.ts';
import type { ClientDefinition, Population } from './definition.ts';
import { errorTextOf } from './error-text.ts';
import { listen, misused, simulation, splitByDevice, type UserChannel } from './simulation.ts';
import { copyOfJson, mistakeInClient } from './validation.ts';

/**
 * Runs a client that sends tutti's messages in order, and reports their outcomes and all deliveries. After an error or
 * a timeout, the client closes the connection and connects again with exponential backoff. A producer needs no
 * `receive`, and a consumer needs no `send`. With `users` in the scenario, one process runs many such clients, so keep
 * the state of each client in its connection.
 *
 * The function returns at once. An invalid definition does not throw: tutti reports it as an error in the test.
 *
 * @example
 * defineClient({
 *   connect: () => Chat.connect('server:3000'),
 *   send: (chat, { room, text }) => chat.say(room, text),
 *   async *receive(chat, { room, after }) {
 *     for await (const { id, text } of chat.follow(room, after)) yield { text, cursor: id };
 *   },
 * });
 */
export function defineClient<Connection = undefined, Cursor = unknown, Setup = unknown>(
  definition: ClientDefinition<Connection, Cursor, Setup>,
): void {
  const channel = simulation();
  if (channel === undefined) return;
  const assignment = process.env.TUTTI_CLIENT;
  // The type `Setup` cannot be checked: the result of `setup` comes back as JSON, perhaps from another program.
  const untyped = definition as ClientDefinition<Connection, Cursor>;
  const mistake = assignment === undefined ? 'as a server; add `role: client`' : mistakeInClient(untyped);
  if (assignment === undefined || mistake !== undefined) misused(`calls defineClient ${mistake}`);
  else awaitSetup(untyped, JSON.parse(assignment), channel);
}

/** Starts the clients once `setup` has run. tutti runs it in one process, and sends the result to all processes. */
function awaitSetup<Connection, Cursor>(
  definition: ClientDefinition<Connection, Cursor>,
  own: Assignment,
  channel: UserChannel,
): void {
  if (definition.setup !== undefined) {
    listen(channel, 'setup', async (population: Population) => {
      try {
        const result = copyOfJson(await definition.setup?.(population), 'has a `setup` with a result');
        channel.report({ type: 'prepared', result });
      } catch (error) {
        channel.report({ type: 'prepared', error: errorTextOf(error) });
      }
    });
  }
  const start = ({ setup }: { setup?: unknown }) => runUsers(definition, own, channel, setup);
  if (definition.setup !== undefined || own.awaitsStart) listen(channel, 'start', start);
  else start({});
}

/** Runs a client for the process's own user, and one for each additional user that tutti logs in. */
function runUsers<Connection, Cursor>(
  definition: ClientDefinition<Connection, Cursor>,
  own: Assignment,
  channel: UserChannel,
  setup: unknown,
): void {
  const channelOf = own.shared ? splitByDevice(channel) : () => channel;
  const start = (assignment: Assignment) =>
    void new Client(definition, assignment, channelOf(assignment.device), setup).run();
  if (own.shared) listen(channel, 'login', start);
  start(own);
}
