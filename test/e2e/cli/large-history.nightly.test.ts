/** A log of a million deliveries by the build: what was spoilt in it is found, and it needs little memory. */

import { closeSync, openSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { Judgement } from '../../../src/judge/index.ts';
import { tutti } from '../../support/command.ts';
import { checkLogs } from '../../support/history-shorthand.ts';
import { inRotation } from '../../support/rotation.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

/** Prints the most memory that the process had, in KiB. */
const tellMemory = 'process.on("exit",()=>console.error("peak",process.resourceUsage().maxRSS))';

const spoilt = { missing: 5_000, reordered: 6_000, doubled: 7_000, altered: 8_000 };

/** Messages that a reader is shown instead of this one. The last reader is shown four of them wrongly. */
function shownFor(message: number, isSpoilt: boolean): readonly string[] {
  const line = (id: number, body = `text ${id}`) => `"message":"m${id}","body":"${body}"`;
  if (!isSpoilt) return [line(message)];
  if (message === spoilt.missing || message === spoilt.reordered) return [];
  if (message === spoilt.reordered + 1) return [line(message), line(spoilt.reordered)];
  if (message === spoilt.doubled) return [line(message), line(message)];
  return [message === spoilt.altered ? line(message, 'no text') : line(message)];
}

function writeLog(path: string, readers: number, messages: number): void {
  const file = openSync(path, 'w');
  for (let message = 1; message <= messages; message++) {
    const lines = [`{"event":"broadcast","node":"n1","message":"m${message}","body":"text ${message}"}`];
    for (let reader = 1; reader <= readers; reader++) {
      for (const shown of shownFor(message, reader === readers)) {
        lines.push(`{"event":"delivered","node":"n${reader}",${shown}}`);
      }
    }
    writeSync(file, `${lines.join('\n')}\n`);
  }
  closeSync(file);
}

it.each(
  inRotation(2, [
    [100, 10_000],
    [2, 500_000],
  ]),
)('judges what %d readers were shown of %d messages in less than 512 MiB', async (readers, messages) => {
  const folder = temporaryFolder();
  writeLog(join(folder, 'log.jsonl'), readers, messages);
  // Without a limit, the peak includes garbage, whose amount depends on the speed of the collector's threads.
  const heap = '--max-old-space-size=352 --max-semi-space-size=8';
  const NODE_OPTIONS = `${heap} --import data:text/javascript,${encodeURIComponent(tellMemory)}`;
  const { code, out, err } = await tutti(folder, ['check', 'log.jsonl', '--json'], { environment: { NODE_OPTIONS } });
  expect(code).toBe(1);
  const last = `n${readers}`;
  const { findings } = JSON.parse(out) as Judgement;
  expect(findings.flatMap(({ causedBy, description }) => (causedBy ? [] : description))).toEqual([
    `${last} never delivered m5000, which n1 delivered`,
    `${last} delivered m6000 after m6001, but n1 sent m6000 first`,
    `${last} delivered m6000 after m6001, but m6000 was acknowledged or delivered before m6001 was sent`,
    `${last} delivered m6000 after m6001, but n1 delivered m6000 first`,
    `${last} delivered m7000 twice`,
    `${last} delivered m8000 as "no text" instead of "text 8000" (7 characters instead of 9; the first difference is at 1)`,
  ]);
  expect(Number(/peak (\d+)/.exec(err)?.[1])).toBeLessThan(512 * 1024);
});

/** Session n gets the messages n, n + 1 and n + 2. A check of each session against each message would take hours. */
function shortSessions(begin: string, end: string): string {
  const lines = ['s broadcast 0', 's broadcast 1'];
  for (let n = 0; n < 30_000; n++) {
    const got = [n, n + 1, n + 2].map((message) => `c${n} delivered ${message}`);
    lines.push(`c${n} ${begin}`, `s broadcast ${n + 2}`, ...got, `c${n} ${end}`);
  }
  return lines.join('\n');
}

it.each([
  ['joined', 'left', {}, 'passed'],
  ['subscribed', 'unsubscribed', { to: 'connected' }, 'passed'],
  ['subscribed', 'unsubscribed', {}, 'failed'],
] as const)('judges 30,000 sessions from %s to %s by %j', (begin, end, guarantees, verdict) => {
  const checked = checkLogs([shortSessions(begin, end)], { guarantees });
  expect(checked.verdict).toBe(verdict);
  expect(checked.counts.isLowerBound).toBe(begin === 'joined' ? undefined : true);
});
