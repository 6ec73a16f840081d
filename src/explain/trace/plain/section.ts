/**
 * Shared types for decoding streams. A stream is everything that one end of a connection wrote. Each protocol parser
 * reads one section of it.
 */
import type { OffsetRange } from '../../../base/value-search.ts';
import type { Inflater } from './inflater.ts';

export interface WrittenStream {
  readonly bytes: Buffer;
  readonly inflater: Inflater;
  /** Returns the end offset of the write that contains the byte at `offset`. */
  endOfWriteAt(offset: number): number;
}

export interface Replacement extends OffsetRange {
  /** The decoded content of the range. Undefined if the range is unreadable. */
  readonly plain: Uint8Array | undefined;
  /** True if this range is a fragment of a message. The decoded message is stored with its last fragment. */
  readonly isFragment?: boolean;
  /** True if the range ends with the content of `plain`, either unchanged or XORed with a WebSocket masking key. */
  readonly isVerbatim?: boolean;
  /** The offset at which the payload begins, after any header. Default: `start`. */
  readonly payloadStart?: number;
}

export interface Section {
  readonly end: number;
  /** The ranges are sorted, non-empty, and do not overlap. */
  readonly replacements: readonly Replacement[];
  readonly upgradesToWebSocket?: boolean;
  /**
   * Like `replacements`, but also removes the XOR mask of uncompressed WebSocket frames. Only the search for secrets
   * needs this, because other code removes that mask itself.
   */
  readonly unmaskFrames?: () => readonly Replacement[];
}

export const noBytes = Buffer.alloc(0);
