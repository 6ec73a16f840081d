/** The data that passes between `dom/watcher.ts` in the page and the library in Node. */

export interface ShownEntry {
  readonly text: string;
  readonly pending: boolean;
}

/** The list of one frame, from top to bottom. */
export interface ListSighting {
  readonly entries: readonly ShownEntry[];
  /** True if the list is longer than its scroll container. */
  readonly overflows: boolean;
  /**
   * `document` marks the first report of a new document. `closed` means that the list has disappeared together with a
   * text field of the room.
   */
  readonly change: 'document' | 'list' | 'closed';
}

/** In pixels of the viewport. */
export interface ViewportBox {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

export interface ShownRow extends ShownEntry {
  /** The part that is in view. */
  readonly box: ViewportBox;
}

/** The globals of a watched page. */
export interface WatchedWindow {
  tuttiSees(sighting: ListSighting): Promise<void>;
  /** Reports the list at the next frame, also if it has not changed. */
  tuttiLook(): void;
  /** Scrolls by most of the container's height: -1 is up, and 1 is down. Returns whether the list has moved. */
  tuttiScroll(direction: -1 | 1): boolean;
  /** Jumps to an end of the list. After a jump to the top, new messages no longer scroll the list down. */
  tuttiJump(end: 'top' | 'bottom'): void;
  /** Scrolls the row with this index into view, and returns all rows. New messages then no longer scroll the list. */
  tuttiRows(index: number | undefined): readonly ShownRow[];
  /** The elements of the list whose text matches the regular expression. */
  tuttiMatches(pattern: string): readonly unknown[];
  /** A selector for an innermost element whose text matches the regular expression. */
  tuttiFind(pattern: string): string | undefined;
}
