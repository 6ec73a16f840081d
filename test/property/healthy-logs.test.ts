/** Logs of a correct chat with random delays must pass, however they are joined, split or cut. */

import { createHash } from 'node:crypto';
import { expect, it } from 'vitest';
import { type CheckOptions, checkHistory } from '../../src/run/logs/check.ts';
import { findTimeError } from '../../src/run/logs/time-errors.ts';
import { sortedRecording } from '../support/timed-log.ts';
import { Choices } from './oracle/choices.ts';
import { runs } from './runs.ts';

interface Line {
  readonly event: string;
  readonly node: string;
  readonly message: string;
  readonly time: number;
}

const nodes = ['a', 'b', 'c'];
const messageCount = 150;

/** One server orders all messages. Each link keeps their order, and has a delay of up to 64 ms. */
function chatOf(choices: Choices): readonly Line[] {
  const latest = new Map<string, number>();
  const arrive = (link: string, sentMs: number) => {
    latest.set(link, Math.max(latest.get(link) ?? 0, sentMs + choices.below(64)) + 1);
    return latest.get(link)!;
  };
  const hasAcknowledgements = choices.once(2);
  let time = 0;
  const sends = Array.from({ length: messageCount }, (_, nth) => {
    const node = choices.pick(nodes)!;
    time += 1 + choices.below(40);
    return { line: { event: 'broadcast', node, message: `m${nth}`, time }, orderedMs: arrive(`from ${node}`, time) };
  }).sort((one, other) => one.orderedMs - other.orderedMs);
  const lines = sends.flatMap(({ line, orderedMs }) => [
    line,
    ...(hasAcknowledgements ? [{ ...line, event: 'acknowledged', time: arrive(`to ${line.node}`, orderedMs) }] : []),
    ...nodes.map((node) => ({ ...line, event: 'delivered', node, time: arrive(`to ${node}`, orderedMs) })),
  ]);
  return lines.sort((one, other) => one.time - other.time);
}

const byNode = (lines: readonly Line[]) => nodes.map((name) => lines.filter(({ node }) => node === name));

const forms: Readonly<Record<string, (lines: readonly Line[]) => readonly (readonly object[])[]>> = {
  'one file': (lines) => [lines],
  'one file without times': (lines) => [lines.map((line) => ({ ...line, time: undefined }))],
  'joined files': (lines) => [byNode(lines).flat()],
  'one file for each node': byNode,
};

const claims: readonly CheckOptions['guarantees'][] = [
  {},
  { order: 'none' },
  { order: 'per-sender' },
  { delivery: 'at-most-once' },
  { to: 'connected' },
];

it.each(Object.keys(forms))('%s', (form) => {
  for (let seed = 0; seed < runs(1_000, 100); seed++) {
    const choices = new Choices(createHash('shake128', { outputLength: 4_096 }).update(`${seed}`).digest());
    const whole = chatOf(choices);
    const isUnfinished = seed % 2 === 1;
    const lines = isUnfinished ? whole.slice(choices.below(60), -1 - choices.below(60)) : whole;
    const recording = sortedRecording(...forms[form]!(lines).map((file) => file.map((line) => JSON.stringify(line))));
    const latencyMs = recording.hasClock && choices.once(2) ? 500 : undefined;
    const options = { guarantees: claims[seed % claims.length], isUnfinished, latencyMs };
    const { findings, questions } = checkHistory(recording, options);
    expect([findTimeError(recording, options), findings, questions], `seed ${seed}`).toEqual([undefined, [], []]);
  }
});
