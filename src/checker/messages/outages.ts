/** Measures how long a room has delivered nothing although it had something to deliver. No verdict depends on this. */
import { partitionPoint, type Room } from './records.ts';

/** Counts only what was observed: the wait for a message, or the time from the first to the last of failed sends. */
export function longestOutageUs({ messages }: Room): number {
  const arrivalsUs = messages.flatMap(({ arrivedUs }) => arrivedUs ?? []).sort((a, b) => a - b);
  const arrivalBefore = (atUs: number) => arrivalsUs[partitionPoint(arrivalsUs, (each) => each < atUs) - 1] ?? -1;
  let longestUs = 0;
  let failingSinceUs = -1;
  for (const { sentUs, arrivedUs } of messages) {
    if (sentUs === undefined) continue;
    if (arrivedUs !== undefined) {
      longestUs = Math.max(longestUs, arrivedUs - Math.max(sentUs, arrivalBefore(arrivedUs)));
      continue;
    }
    if (failingSinceUs <= arrivalBefore(sentUs)) failingSinceUs = sentUs;
    longestUs = Math.max(longestUs, sentUs - failingSinceUs);
  }
  return longestUs;
}
