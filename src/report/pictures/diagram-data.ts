/** A run as plain data, ready to be drawn or exported. Browsers load this shape, so the file imports nothing. */

export interface DiagramData {
  /** Names. Rows and spans refer to nodes by their index here. */
  readonly nodes: readonly string[];
  /** In order of events. A violation is the last row. */
  readonly rows: readonly Row[];
  readonly spans: readonly Span[];
  /** Sentences about the events and nodes that are left out. */
  readonly omitted: readonly string[];
}

/** One line of the diagram: an event, or something within an event, such as a delivery or a lost packet. */
export interface Row {
  readonly event: number;
  readonly atUs: number;
  /** The receiver, for a packet. -1: no single node. */
  readonly node: number;
  /**
   * `copy`: a packet that has arrived before. `request`: a user or an operator asks a node to act. `step`: a timer, a
   * disk operation, a boot, or a fault's end. `output`: one line of the log, which is the `text`.
   */
  readonly kind:
    | 'packet'
    | 'copy'
    | 'corrupt'
    | 'lost'
    | 'request'
    | 'observation'
    | 'output'
    | 'fault'
    | 'step'
    | 'violation';
  /** A few words. */
  readonly label: string;
  /** A sentence, then further lines: the content, and the packets that were sent. */
  readonly text: string;
  /** For a packet: the index of the row in which it was sent, if the timeline has that row. */
  readonly sentIn?: number | undefined;
  /** The ids of the messages involved. */
  readonly messageIds: readonly string[];
  /** `cause`: it led to the violation. `routine`: a timer or a heartbeat without any further effect. */
  readonly rank: 'cause' | 'normal' | 'routine';
  /** A timer, or a segment that opens a TCP connection or only acknowledges. It is never a main event. */
  readonly isBackground?: boolean;
}

/** A fault with a duration. */
export interface Span {
  /** `slow`: the node is paused, slowed down or offline, or its disk is stalled or full. */
  readonly kind: 'down' | 'slow' | 'link';
  /** For a fault of links between two groups of nodes: the smaller group. */
  readonly nodes: readonly number[];
  readonly fromEvent: number;
  /** Undefined if it lasts until the end. */
  readonly toEvent?: number;
}
