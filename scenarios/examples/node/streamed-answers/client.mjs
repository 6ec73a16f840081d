// Shows each answer while it grows, as a pending entry. After a reconnect, it resumes behind its last event.
import { defineClient } from 'tutti/user';
import { call, jsonLines } from './lines.mjs';

/** Returns the answers after the event. They are keyed by the number of their question, oldest first. */
function apply(before, { type, number, answer, piece }) {
  const answers = new Map(before);
  if (type === 'asked') answers.set(number, { text: '', pending: true });
  if (type === 'failed') answers.set(answer, { text: '', pending: true });
  if (type === 'piece') answers.set(answer, { text: before.get(answer).text + piece, pending: true });
  if (type === 'done') answers.set(answer, { text: before.get(answer).text, pending: false });
  return answers;
}

defineClient({
  retry: true,
  async send(_connection, { room, text, signal }) {
    const { statusCode } = (await call(`http://server:3000/${room}`, { method: 'POST', signal }, text)).resume();
    if (statusCode !== 200) throw new Error(`status ${statusCode}`);
  },
  async *receive(_connection, { room, after = { number: 0, answers: new Map() }, signal, subscribed }) {
    const stream = await call(`http://server:3000/${room}?after=${after.number}`, { signal });
    subscribed();
    let { answers } = after;
    for await (const event of jsonLines(stream)) {
      answers = apply(answers, event);
      yield { list: [...answers.values()], fromStart: true, cursor: { number: event.number, answers } };
    }
  },
});
