// The messages of `log.mjs` with their positions.
import { messages } from './log.mjs';

export function entriesAfter(room, after) {
  return messages
    .slice(after)
    .map((message, index) => ({ ...message, position: after + index + 1 }))
    .filter((entry) => entry.room === room);
}
