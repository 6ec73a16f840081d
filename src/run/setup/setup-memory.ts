/** The simulator watches the heap only between events, so a run whose setup alone would fill it must not begin. */
import { platform } from '../../base/platform/index.ts';
import type { Scenario } from '../../scenario/index.ts';
import { OutOfResources } from '../../simulator/index.ts';

/** Estimates of the peak. At the first event, built-in protocols held up to 2,700, 390 and 380 bytes. */
const bytesOfEach = { client: 3_000, membership: 500, message: 650 };

/** Near its limit, a heap has no room for the garbage of the setup. */
const maxShare = 0.9;
/** A smaller setup always fits, so it is not worth a garbage collection. */
const harmlessShare = 0.1;

/** @throws OutOfResources */
export function requireMemoryForSetup({ topology, workload, operations }: Scenario): void {
  const memberships = topology.rooms.reduce((sum, { members }) => sum + members.length, 0);
  const messages = operations.reduce(
    (sum, { operation }) => sum + ('count' in operation ? (operation.count ?? 1) : 1),
    workload.broadcasts,
  );
  const bytes =
    topology.clients * bytesOfEach.client + memberships * bytesOfEach.membership + messages * bytesOfEach.message;
  const { heap } = platform;
  if (heap === undefined || bytes < heap.limitBytes * harmlessShare) return;
  // A repetition begins while the result of the first run is still in the heap.
  heap.collectGarbage();
  const { limitBytes } = heap;
  if (heap.usedBytes() + bytes <= limitBytes * maxShare) return;
  throw new OutOfResources(
    `the clients, rooms and messages of the scenario are too many for a heap of ${Math.round(limitBytes / 2 ** 20)} MB; ` +
      '--max-old-space-size in NODE_OPTIONS sets this limit',
  );
}
