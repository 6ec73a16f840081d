/** The data that passes between `dom/watcher.ts` in the page and the library in Node. */

export interface Entry {
  readonly text: string;
  readonly pending: boolean;
}

/** The list of one frame, from top to bottom. */
export interface Sighting {
  readonly entries: readonly Entry[];
  /** The list is longer than its box. */
  readonly overflows: boolean;
  /** `document`: the first report of a document. `closed`: the list has gone, and a text field of the room with it. */
  readonly change: 'document' | 'list' | 'closed';
}

/** In pixels of the viewport. */
export interface Box {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

export interface Row extends Entry {
  /** The part that is in view. */
  readonly box: Box;
}

/** The globals of a watched page. */
export interface WatchedWindow {
  tuttiSees(sighting: Sighting): Promise<void>;
  /** Reports the list at the next frame, also if it has not changed. */
  tuttiLook(): void;
  /** Scrolls by most of the box: -1 is up, and 1 is down. Returns whether the list has moved. */
  tuttiScroll(direction: -1 | 1): boolean;
  /** Jumps to an end of the list. At the top, the list follows no newer message. */
  tuttiJump(end: 'top' | 'bottom'): void;
  /** The list at this moment, after the row with this index has come into view. It follows no newer message then. */
  tuttiRows(index: number | undefined): readonly Row[];
  /** The elements of the list whose text matches the regular expression. */
  tuttiMatches(pattern: string): readonly unknown[];
  /** A selector for an innermost element whose text matches the regular expression. */
  tuttiFind(pattern: string): string | undefined;
}
