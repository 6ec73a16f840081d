/**
 * How pages change the plan. A browser computes far more than its events and system calls show, and it has timers and
 * files of its own, which say nothing about the product.
 */
import type { Profile, ProfiledNode } from './profile.ts';

/** The CPU time of one page, as measured with a small chat. Any page pays for each message of its room. */
export const pageCostsUs = { start: 3_000_000, load: 600_000, message: 80_000, kilobyte: 7_000 };

export const pageLimits = {
  /** It exceeds the usual pages of history and of a catch-up, which have up to 50 messages. */
  backlog: 55,
  /** Each later message lays out a large one again. */
  maxBytes: 8_300,
};

/** Whether it is a client of `definePage`. */
export function isPage({ requests }: Pick<ProfiledNode, 'requests'>): boolean {
  return requests.includes('tab');
}

export function countPages({ nodes }: Pick<Profile, 'nodes'>): number {
  return nodes.filter(isPage).length;
}

/** The events that the browsers add to each run. Without a plain receiver, the final reads start two more. */
export function browserStartsOf(profile: Profile): number {
  const hasPlainReader = profile.nodes.some((node) => node.hasDelivered && !isPage(node));
  const pages = countPages(profile);
  const starts = pages === 0 || hasPlainReader ? pages : pages + 2;
  return (starts * pageCostsUs.start) / profile.eventCostUs;
}
