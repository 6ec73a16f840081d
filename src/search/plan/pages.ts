/**
 * Cost estimates and limits for browser clients (pages) in the test plan. A browser uses far more CPU time than its
 * events and system calls suggest. It also has its own timers and files, which say nothing about the application.
 */
import type { Profile, ProfiledNode } from './profile.ts';

/**
 * CPU time per browser client, measured with a small chat application. `message` applies to every message in its room.
 */
export const pageCostsUs = { start: 3_000_000, load: 600_000, message: 80_000, kilobyte: 7_000 };

export const pageLimits = {
  /**
   * The number of messages in a backlog. It exceeds the usual page size of a history or catch-up API, which is up to
   * 50.
   */
  backlog: 55,
  /** The number of overlapping messages in a test without faults. */
  load: 24,
  /** The maximum message size. It is low because the browser lays out a large message again for every later message. */
  maxBytes: 8_300,
};

/** Whether the node is a browser client, made with `definePage`. */
export function isPage({ requests }: Pick<ProfiledNode, 'requests'>): boolean {
  return requests.includes('tab');
}

export function countPages({ nodes }: Pick<Profile, 'nodes'>): number {
  return nodes.filter(isPage).length;
}

/**
 * The cost of starting the browsers of one run, in simulator events. If all receivers are browser clients, reading the
 * history at the end of the run starts two more browsers.
 */
export function browserStartsOf(profile: Profile): number {
  const hasPlainReader = profile.nodes.some((node) => node.hasDelivered && !isPage(node));
  const pages = countPages(profile);
  const starts = pages === 0 || hasPlainReader ? pages : pages + 2;
  return (starts * pageCostsUs.start) / profile.eventCostUs;
}
