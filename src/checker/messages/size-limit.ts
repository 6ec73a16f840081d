/**
 * `chaos` also sends messages that are larger than the scenario declares. A service may refuse those silently, or by
 * closing a connection. The exemption `oversized` allows that, and this file reports what was left unchecked as a
 * result.
 */
import { type Facts, isUnanswered } from './exemptions.ts';
import { type MessageRecord, never } from './records.ts';

/** A part of a run that the checker could not check. */
export interface Unchecked {
  readonly reason: string;
  readonly remedy: string;
  /** Whether a violation may have gone unnoticed. If false, the run only has less coverage than intended. */
  readonly mayHideFinding: boolean;
}

const stateSizes = 'state the sizes that must work, such as `workload: { size: 16B..10kB }`';

const unprobedRoom: Unchecked = {
  reason:
    "a large message got no answer, and neither did any later message of the room's only sender; the service may be dead",
  remedy: `add a second sender, or ${stateSizes}`,
  mayHideFinding: true,
};

export function uncheckedSizes(
  oversized: Facts['oversized'],
  isTurnedDown: (message: MessageRecord) => boolean,
): readonly Unchecked[] {
  const [, sizeBytes] = [...oversized].find(([message]) => isTurnedDown(message)) ?? [];
  if (sizeBytes === undefined) return [];
  const reason = `a message of ${sizeBytes} bytes was neither acknowledged nor rejected, or ended a reader's connection`;
  const untestedSize = { reason, remedy: stateSizes, mayHideFinding: false };
  const isAlive = [...oversized.keys()].filter(isUnanswered).every(hasLaterProbe);
  return isAlive ? [untestedSize] : [untestedSize, unprobedRoom];
}

function hasLaterProbe({ room, index }: MessageRecord): boolean {
  return room.messages.slice(index + 1).some(({ isProbe, committedSeq }) => isProbe && committedSeq !== never);
}
