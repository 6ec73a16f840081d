// The ids of decisions: readable strings that say what is decided, such as `send s1>s3 append #1 loss`.

import type { NodeId } from '../../contract/index.ts';

export type NodeNameLookup = (node: NodeId) => string;

/**
 * The decisions about one packet. `copy 2` is its duplicate, and `order` its place among the events of one microsecond.
 */
export const packetDecisionKinds = [
  'loss',
  'latency',
  'duplicate',
  'reorder',
  'copy 2 latency',
  'copy 2 reorder',
  'straggle',
  'corrupt',
  'copy 2 corrupt',
  'grey loss',
  'grey delay',
  'order',
  'copy 2 order',
] as const;

/** Whether this decides that a client sends one message of the fault `burst`: `fault burst-c1 #1 c1 sends 3`. */
export function isBurstMessage(decisionId: string): boolean {
  return decisionId.startsWith('fault ') && / sends \d+$/.test(decisionId);
}

export const burstMessagePattern = 'fault * sends *';

/**
 * The wildcard pattern that matches similar decisions: one kind of packet on one link (`send s1>s3 append * loss`), one
 * kind of disk operation on similarly named files (`write s2 log #* sector * kept`), all random numbers that a
 * process draws under one name, or all messages of the fault `burst`.
 */
export function wildcardPatternOf(decisionId: string): string {
  if (isBurstMessage(decisionId)) return burstMessagePattern;
  const packet = /^(send \S+ \S+) (?:.* )?#\d+ ([^#]+)$/.exec(decisionId);
  if (packet !== null) return `${packet[1]} * ${packet[2]}`;
  return decisionId.replaceAll(/#\d+/g, '#*').replace(/ sector \d+ /, ' sector * ');
}

/** The id of a packet, and the prefix of its decision ids: `send s1>s3 append 3/17 #1`. */
export function packetId(from: string, to: string, kind: string, key: string | undefined, occurrence: number): string {
  return key === undefined
    ? `send ${from}>${to} ${kind} #${occurrence}`
    : `send ${from}>${to} ${kind} ${key} #${occurrence}`;
}
