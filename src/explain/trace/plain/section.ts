/** A stream is all that one end of a connection has written. Each protocol reads a section of it. */
import type { Inflater } from './inflater.ts';

export interface WrittenStream {
  readonly bytes: Buffer;
  readonly inflater: Inflater;
  /** The end of the write that has the byte at this offset. */
  endOfWriteAt(offset: number): number;
}

/** Offsets in a stream. */
export interface Range {
  readonly start: number;
  readonly end: number;
}

export interface Replacement extends Range {
  /** Undefined if the range is unreadable. */
  readonly plain: Uint8Array | undefined;
  /** Its content is part of a later replacement. */
  readonly isFragment?: boolean;
  /** The range ends with the content of `plain`, at most with the masking key of a WebSocket frame applied. */
  readonly isVerbatim?: boolean;
  /** The bytes before this offset reveal no content. Default: `start`. */
  readonly payloadStart?: number;
}

export interface Section {
  readonly end: number;
  /** In order, not empty and without overlap. */
  readonly replacements: readonly Replacement[];
  readonly upgradesToWebSocket?: boolean;
  /** In place of `replacements`, for the search for secrets. All other readers unmask simple frames themselves. */
  readonly unmaskFrames?: () => readonly Replacement[];
}

export const noBytes = Buffer.alloc(0);
