/** The tags at the end of each event line in a failure report, for clients on TCP: `[position 7, connection 2]`. */
import type { NodeId } from '../../contract/index.ts';
import { type Connections, connectionOf } from './connections.ts';
import { isDelivery, positionOf } from './deliveries.ts';
import type { Line } from './types.ts';

/**
 * A line gets a connection tag only if the lines show several connections of its client. All lines of
 * `affectedClient`, the client that saw the failure, are considered. For other clients, only lines in which a
 * server receives their packet are considered: two connections explain why their messages arrived out of order.
 */
export function lineSuffixesOf(
  lines: readonly Line[],
  affectedClient: NodeId | undefined,
  connections: Connections,
): readonly string[] {
  // No client has sent or received data over TCP.
  if (connections.exchanges.length === 0) return lines.map(() => '');
  const ofLines = lines.map(({ entry }) => {
    const connection = connectionOf((isDelivery(entry) && connections.segmentCarrying(entry)) || entry);
    const client = connections.clientOf(connection);
    const matters = client === affectedClient || (entry.what === 'receive' && entry.other === client);
    return client !== undefined && matters ? { client, number: connections.numberOf(connection!) } : undefined;
  });
  return lines.map(({ entry }, nth) => {
    const own = ofLines[nth];
    const hasOther = ofLines.some((each) => each?.client === own?.client && each?.number !== own?.number);
    const position = isDelivery(entry) ? positionOf(entry) : undefined;
    const tags = [
      ...(position === undefined ? [] : [`position ${position}`]),
      ...(hasOther ? [`connection ${own?.number}`] : []),
    ];
    return tags.length === 0 ? '' : `  [${tags.join(', ')}]`;
  });
}
