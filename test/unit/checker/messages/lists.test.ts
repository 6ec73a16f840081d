/** `b: m1 m2? m3` is the whole list of b. `?` marks a pending entry, and `^` the start of the room. */

import { describe, expect, it } from 'vitest';
import { type CheckOptions, checkHistory } from '../../../../src/run/logs/check.ts';
import { Recording } from '../../../../src/run/logs/recording.ts';
import { logLine } from '../../../support/history-shorthand.ts';
import { withNotes } from '../../../support/results.ts';

function linesOf(event: string): readonly object[] {
  const [node, list] = event.split(':');
  if (event === 'crash') return ['fault', 'recovered'].map((kind) => ({ event: kind, scope: 'crash', node: 'db' }));
  if (list === undefined) return [JSON.parse(logLine(event))];
  const words = list.match(/[\w=?]+/g) ?? [];
  const messages = words.map((word) => {
    const [message, body] = word.replace('?', '').split('=');
    return { message, body, pending: word.includes('?') };
  });
  const listed = { event: 'listed', node, messages, fromStart: list.includes('^') };
  return node === 'reader' ? [listed, { event: 'read', node, messages: words }] : [listed];
}

/** `wait` lets two minutes pass. Client a only sends. */
function check(script: string, options: CheckOptions = {}) {
  const recording = new Recording();
  let time = 0;
  const lines = `b joined; ${script}`.split(/;\s*/).flatMap((event) => {
    time += event === 'wait' ? 120_000 : 1;
    return event === 'wait' ? [] : linesOf(event).map((line) => JSON.stringify({ ...line, time }));
  });
  recording.read('1.jsonl', lines);
  expect(recording.errors).toEqual([]);
  return checkHistory(recording, { isComplete: true, healWithinMs: 60_000, ...options });
}

const sent = (...ids: readonly string[]) => ids.map((id) => `a broadcast ${id}; ${id} acknowledged`).join('; ');
const four = sent('m1', 'm2', 'm3', 'm4');
const concurrent = 'x broadcast m1; y broadcast m2; z broadcast m3; m1 acknowledged; m2 acknowledged; m3 acknowledged';
const hello = 'a broadcast m1=hello; m1 acknowledged';
/** As in a simulated run, each text begins with its id. */
const similarIds = 'a broadcast m1=m1_hi; m1 acknowledged; a broadcast m12=m12_ho; m12 acknowledged';
const anyOrder: CheckOptions = { guarantees: { order: 'none' } };
const perSender: CheckOptions = { guarantees: { order: 'per-sender' } };
const atLeastOnce: CheckOptions = { guarantees: { delivery: 'at-least-once' } };
const notPersisted: CheckOptions = { guarantees: { persisted: false } };

describe('a list', () => {
  it.each<[string, string, CheckOptions?]>([
    ['fills its gaps in any order', `${four}; b: m4; b: m1 m4; b: m1 m2 m3 m4`],
    ['has only the newest page', `${four}; b: m3 m4`],
    ['loads an old page an hour later', `${four}; b: m3 m4; wait; b: m1 m2 m3 m4`],
    ['drops its oldest entries', `${four}; b: m1 m2 m3 m4; b: m3 m4`],
    ['is loaded again', `${four}; b: m1 m2 m3 m4; b:; b: m3 m4; b restarted; b: m4; b: m1 m2 m3 m4`],
    ['moves an echo when it settles', `b broadcast own; b: own?; ${sent('m1')}; b: own? m1; b: m1 own`],
    ['keeps or drops a rejected echo', `${sent('m1')}; b broadcast own; own rejected; b: m1 own?; b: m1`],
    ['shows a message while it grows', `${hello}; b: m1=?; b: m1=hel?; b: m1=hello?; b: m1=hello`],
    ['begins a growing message again', `${hello}; b: m1=hell?; b:; b: m1=h?; b: m1=hello`],
    ['grows a message whose text is not logged', `${sent('m1')}; b: m1=hel?; b: m1=hello`],
    ['grows an id', `${similarIds}; b: m1=m1_hi m=m?; b: m1=m1_hi m1=m1?; b: m1=m1_hi m12=m12_ho`],
    ['keeps a part of a rejected message', `${hello}; b broadcast own=text; own rejected; b: m1=hello own=te?`],
    ['begins with one of concurrent messages', `${concurrent}; b: m3`],
    ['has a retry without its original', `${concurrent}; c joined; c: m1 m2 m3 m1; b: m3 m1`, atLeastOnce],
    ['has a redelivery of what has scrolled out', `${four}; b: m1 m2 m3 m4; b: m2 m3 m4 m1`, atLeastOnce],
    ['drops a message that came early', `${four}; b: m2 m1 m3 m4; b: m1 m3 m4`, anyOrder],
    ['differs from another', `${concurrent}; c joined; c: m1 m2 m3; b: m3 m2 m1`, perSender],
    ['loses what a server has forgotten', `${four}; b: m1 m2 m3 m4; wait; crash; b: m1 m2`, notPersisted],
    ['is empty after a restart, without a history', `${four}; b: m1 m2 m3 m4; b restarted`, notPersisted],
  ])('passes if it %s', (_, script, options) => {
    expect(check(script, options)).toMatchObject({ verdict: 'passed', findings: [] });
  });

  it.each<[string, string, CheckOptions?]>([
    ['b shows own twice: [own, own (pending)]', 'b broadcast own; b: own own?; b: own'],
    ['b shows m1 below m4, but a sent m1 first: [m3, m4, m1, m2]', `${four}; b: m3 m4; b: m3 m4 m1 m2`],
    ['b shows m1 below m2, but a sent m1 first', `${four}; c broadcast x; b: m1; b: m2 x m1`, perSender],
    ['b shows m1 below m2, but c shows m1 first', `${concurrent}; c joined; c: m1 m2 m3; b: m2 m1 m3`],
    ['b shows m1 below m2, but other lists put m1 first', `${concurrent}; b: m1 m2 m3; b: m2 m1 m3`],
    [
      'b shows m1 below m2, but c delivered m1 first',
      `${concurrent}; c joined; c delivered m1; c delivered m2; b: m2 m1`,
    ],
    [
      'c delivered m1 after m2, but other lists put',
      `${concurrent}; c joined; b: m1 m2 m3; c delivered m2; c delivered m1`,
    ],
    ['b shows m1 below m2', `${four}; b: m2 m1 m3 m4; b: ^ m2 m1 m3 m4`, atLeastOnce],
    ['b shows ghost in general, but nobody sent it', 'b: ghost?'],
    ['b shows m1 as', 'a broadcast m1=hello; b: m1=hallo'],
    ['b shows m1 as', `${hello}; b: m1=hel?; b: m1=helel?; b: m1=hello`],
    ['b shows m1 as', `${hello}; b: m1=hel?; b: m1=hel`],
    ['b shows m1 twice', `${hello}; b: m1=hel? m1=h?; b: m1=hello`],
    ['b shows m1 twice', `${hello}; b: m1=hel? m1=hello`],
    ['b shows "m2" in general, but nobody sent it', `${similarIds}; b: m2=m2?`],
    ['b shows m1 as', `${hello}; b: m1=hello m1=m1?`],
    ['no client ever delivered it; b shows [m1 (pending)]', `${hello}; b: m1=hel?`],
    ['no client ever delivered it; b shows []', `${hello}; b: m1=hel?; b:`],
    ['b delivered m1, which was rejected', 'a broadcast m1; m1 rejected; b: m1'],
    ['no client ever delivered it; b shows [m1, m2, m4]', `${four}; b: m1 m2 m4`],
    ['no client ever delivered it; b shows […, m2, m3]', `${four}; b: m1 m2 m3`],
    ['no client ever delivered it; b shows […, m3, m4 (pending)]', `${four}; b: m1 m2 m3 m4?`],
    ['b shows [m1, m3, late]', `c broadcast late; ${sent('m1', 'm2', 'm3')}; late acknowledged; b: m1 m3 late`],
    ['m1 was acknowledged to a, and no client ever delivered it', `${four}; b: ^ m2 m3 m4`],
    ['b never delivered m2, which c delivered', `${concurrent}; c joined; c: m1 m2 m3; b: m1 m3`],
    ['m2 has vanished from the list of b: [m1, m3, m4]', `${four}; b: m1 m2 m3 m4; b: m1 m3 m4`],
    ['m2 has vanished', `${concurrent}; b: m1 m2 m3; b: m1 m3`, anyOrder],
    ['m2 has vanished', `${four}; b: m1 m2 m3 m4; b: m1 m3 m4; wait; b restarted; b: m1 m2 m3 m4`],
    ['m2 has vanished', `${four}; b: m1 m2 m3 m4; b restarted; b: m1 m3 m4`],
    ['has vanished from the list of b: []', `${four}; b: m1 m2 m3 m4; b restarted`],
    ['ms for m2', `${four}; b: m1 m3 m4; wait; b: m1 m2 m3 m4`],
    ['ms for m2', `${four}; b: m1 m3 m4; wait; b: m3 m4`],
    ['m3 was acknowledged to a, but the final read of reader lacks it', `${four}; b: m1 m2 m3 m4; reader: m2 m4`],
    [
      'm1 was acknowledged to a, but the final read of reader lacks it',
      `${four}; b: m1 m2 m3 m4; crash; reader: ^ m2 m3 m4`,
    ],
  ])('gives the finding "%s"', (description, script, options) => {
    expect(withNotes(check(script, options).findings[0]!)).toContain(description);
  });

  const half = `${hello}; a broadcast m2=m2_text; crash; m2 unknown`;

  it.each<[string, string, CheckOptions?]>([
    ['the message m2', `${half}; b: m1=hello m2=m2_t?`],
    ['the entry "m"', `${half}; b: m1=hello m=m?`],
    ['the message m2', `${hello}; a broadcast m2=text; m2 rejected; b: m1=hello m2=te?`],
    ['the message m1', `${hello}; b: m1=hel? m1=hello`, atLeastOnce],
    ['the message m2', `${half}; m2 acknowledged; b: m1=hello m2=m2_t?`, notPersisted],
  ])('must not end with %s of another user as pending', (name, script, options) => {
    const [finding] = check(script, options).findings;
    expect(finding).toMatchObject({
      kind: 'still-pending',
      description: expect.stringContaining(`b still shows ${name}`),
    });
  });

  it.each<[string, string, CheckOptions?]>([
    ['is removed in the end', `${half}; b: m1=hello m2=m2_t?; wait; b: m1=hello`],
    ['may be its own', `${half}; b broadcast m3=m3_text; crash; m3 unknown; b: m1=hello m=m?`],
    ['belongs to a client that has left', `${half}; b: m1=hello m2=m2_t?; b left`],
    ['may still grow', `${half}; b: m1=hello m2=m2_t?`, { isUnfinished: true }],
  ])('may have a pending entry that %s', (_, script, options) => {
    expect(check(script, options).findings).toEqual([]);
  });

  it('gives each message one state', () => {
    const { ledger } = check(`${four}; ${sent('m5')}; b: m2 m3 m4 m5; b: m2 m4 m5; reader: m4 m5`).counts;
    expect(ledger).toMatchObject({ total: 10, delivered: 5, notExpected: 4, findings: 1 });
  });

  it.each([
    ['m1 m2 m3 m4 m5', 0],
    ['m4 m5', 1],
  ])('of a final reader tests persistence only if it has the whole history: %s', (page, skippedCount) => {
    const { verdict, skippedChecks } = check(`${four}; crash; ${sent('m5')}; b: m1 m2 m3 m4 m5; reader: ${page}`);
    expect(verdict).toBe('passed');
    expect(skippedChecks.filter((each) => each.includes('survive a crash'))).toHaveLength(skippedCount);
  });
});
