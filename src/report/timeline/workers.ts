/** Chooses which workers of a job queue a timeline shows, since any worker may take a job. */
import type { NodeId } from '../../contract/index.ts';
import { entriesAbout } from '../../run/mentions.ts';
import { isDelivery } from './deliveries.ts';
import { type TracedFailure, waitsForWorker } from './types.ts';

/** Workers are copies of one program, so more of them only make the timeline longer. */
const maxWorkers = 2;

/** Replaces the clients in `finding.nodes` with the workers that were sent the job, latest first, or any workers. */
export function withQueueConsumers(failure: TracedFailure): TracedFailure {
  const { entries, finding, isClient } = failure;
  if (!waitsForWorker(failure)) return failure;
  const consumers = new Set(entries.filter(isDelivery).map(({ node }) => node));
  const isProducer = (client: NodeId) =>
    entries.some(({ what, node, detail }) => {
      const operation = what === 'operation' && node === client ? detail : undefined;
      // A worker too may send probes.
      return operation?.kind === 'broadcast' && !operation.isProbe;
    });
  const named = finding.nodes.filter((node) => isClient(node) && (consumers.has(node) || !isProducer(node)));
  if (named.length === 0) return failure;
  const workers = [...named, ...consumers];
  const about = finding.messageId === undefined ? [] : entriesAbout(entries, finding.messageId);
  const recipients = about
    .flatMap(({ what, other }) => (what === 'send' && workers.includes(other) ? other : []))
    .reverse();
  const followed = [...new Set(recipients.length > 0 ? recipients : workers)].slice(0, maxWorkers);
  return { ...failure, finding: { ...finding, nodes: [...followed, ...finding.nodes.filter((id) => !isClient(id))] } };
}
