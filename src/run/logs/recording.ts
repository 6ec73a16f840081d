/**
 * A recorded history in memory. Logs may have millions of lines, so each field of the events is stored as a column of
 * numbers. Nodes, rooms and messages are numbered from 0, in the order in which the files name them.
 */

import { itemAt, partitionPoint } from '../../base/lists.ts';
import { doubles, integers, none } from '../../checker/column.ts';
import { findContradiction } from '../../contract/index.ts';
import { errorAt, type SourceLocation } from '../../scenario/errors.ts';
import type { ScenarioError } from '../../scenario/index.ts';
import { quoteValue } from '../../scenario/values/wording.ts';
import {
  defaultRoom,
  eventKinds,
  exampleLine,
  type HistoryLine,
  type LineFields,
  type LineKind,
  type LineMistake,
  type LineOf,
  positionOf,
} from './line.ts';
import { looksLikeEpochSeconds, timeForms, timeOfLine } from './line-time.ts';
import { readLine } from './logger-lines.ts';
import { Names } from './names.ts';
import { findFormatOfFile, findFormatOfLine } from './other-formats.ts';
import { SkippedLines } from './skipped-lines.ts';
import { TimeSurvey } from './time-survey.ts';

/** Parsing stops after this many errors. */
const maxErrors = 5;

/** Lines of these kinds are stored in full, because they have fields for which there is no column. */
const detailedKinds = [
  'read',
  'listed',
  'fault',
  'recovered',
  'contact',
  'restarted',
  'edit',
  'delete',
  'removing',
  'compared',
  'declared-lost',
  'node-described',
  'room-reachable',
] as const;

export interface RecordedFile {
  readonly name: string;
  /** The index of the file's first event. */
  readonly start: number;
  /** The index after the file's last event. */
  end: number;
  /** The number of the last line, if that line is truncated. It is left out of the history. */
  cutOffLine?: number;
}

export class Recording {
  readonly nodes = new Names();
  readonly rooms = new Names();
  readonly messages = new Names();
  readonly files: RecordedFile[] = [];
  readonly errors: ScenarioError[] = [];
  readonly skipped = new SkippedLines();
  readonly timeSurvey = new TimeSurvey();
  /** How many events there are. They are numbered from 0, in the order of the files until `sortByTime` is called. */
  length = 0;
  hasBodies = false;
  /** Whether a logger has written an id with a space, so that a part of the id may be the logger's own text. */
  hasLoggerTexts = false;
  /** The last `options` line of the log. It states the guarantees and other settings of the check. */
  options: LineOf<'options'> | undefined;
  readonly #counts = new Map<LineKind, number>();
  readonly #kinds = integers();
  readonly #nodes = integers();
  readonly #rooms = integers();
  readonly #messages = integers();
  readonly #lines = integers();
  readonly #bodyTexts: string[] = [];
  readonly #bodies = integers();
  readonly #timesUs = doubles();
  readonly #positions = doubles();
  /** The positions that are too large for a double to hold exactly, keyed by event index. */
  #largePositions = new Map<number, bigint>();
  /** The lines of `detailedKinds`, and each `broadcast` of a probe or under load. */
  #details = new Map<number, HistoryLine>();
  /** For each read with a `startLine`, the first event after the read began. */
  #readStarts = new Map<number, number>();
  /** For each message, the index of its `broadcast` event. */
  readonly #broadcasts = integers();
  /**
   * The numbers in `messages` that are ids of edits, deletions or removals. They share the table with message ids,
   * because an outcome line can refer to either.
   */
  readonly #changes = new Set<number>();
  /** A "message body" string for each edit, to detect an edit that repeats an earlier body. */
  readonly #edits = new Set<string>();
  /** For each message, the index of its first `delivered` or `acknowledged` event. */
  readonly #arrivals = integers();
  /** For each message, the room in which it was broadcast or, without a broadcast line, first delivered. */
  readonly #messageRooms = integers();
  /** For each message, the index in `#bodyTexts` of the body that was broadcast or, failing that, first delivered. */
  readonly #originalBodies = integers();

  /** Parses one file and appends its events. The same node name in several files refers to the same node. */
  read(file: string, lines: Iterable<string>, requireMemory?: () => void): void {
    const recorded: RecordedFile = { name: file, start: this.length, end: this.length };
    this.files.push(recorded);
    const skippedBefore = this.skipped.count;
    let line = 0;
    let cutOff: ScenarioError | undefined;
    let loneBraceLine: number | undefined;
    for (const untrimmed of lines) {
      requireMemory?.();
      line++;
      const text = untrimmed.trim();
      if (text === '') continue;
      const location = { file, line, column: 1 };
      const fileFormat = line === 1 ? findFormatOfFile(text) : undefined;
      if (fileFormat !== undefined) {
        this.errors.push(errorAt(location, fileFormat.message, fileFormat.remedy));
        return;
      }
      if (cutOff !== undefined) this.errors.push(cutOff);
      cutOff = undefined;
      // Above other lines, this begins an object that `console.log` has printed. At the end, it begins an event.
      loneBraceLine = text === '{' ? line : undefined;
      const mistake = this.#addLine(text, location);
      recorded.end = this.length;
      if (mistake === undefined) continue;
      const lineFormat = findFormatOfLine(text);
      if (lineFormat !== undefined) {
        this.errors.push(errorAt(location, lineFormat.message, lineFormat.remedy));
        return;
      }
      const error = errorAt(location, mistake.message, mistake.remedy);
      if (mistake.isIncomplete) cutOff = error;
      else this.errors.push(error);
      if (this.errors.length >= maxErrors) return;
    }
    const hasEvents = recorded.start < this.length;
    if (!hasEvents && this.skipped.count > skippedBefore && this.errors.length === 0)
      this.errors.push(
        errorAt({ file, line: 1, column: 1 }, 'no line of this file has an event of tutti', exampleLine),
      );
    const cutOffLine = cutOff?.line ?? loneBraceLine;
    if (cutOffLine !== undefined) recorded.cutOffLine = cutOffLine;
    // Forgets an empty file: checks that need one order of all events run only if there is exactly one file.
    else if (!hasEvents) this.files.pop();
  }

  /** Whether each event of each file has a time. */
  get hasTimes(): boolean {
    return this.length > 0 && this.timeSurvey.count === this.length;
  }

  /** Whether the log is one file with times. Only then do its times order events and measure waits. */
  get hasClock(): boolean {
    return this.files.length === 1 && this.hasTimes;
  }

  /** The time from the first event to the last, if the log has a clock. */
  get spanUs(): number | undefined {
    return this.hasClock ? this.#timesUs.get(this.length - 1) - this.#timesUs.get(0) : undefined;
  }

  /**
   * Numbers the events in the order of their times, if the log has a clock. Events with equal times keep their order,
   * and each event keeps its line number. Call this after the last file is read.
   */
  sortByTime(): void {
    if (!this.hasClock || !this.timeSurvey.goesBack) return;
    const timesUs = Float64Array.from({ length: this.length }, (_, seq) => this.#timesUs.get(seq));
    const oldSeqs = Int32Array.from(timesUs.keys()).sort((a, b) => itemAt(timesUs, a) - itemAt(timesUs, b) || a - b);
    const newSeqs = new Int32Array(this.length);
    for (const [seq, oldSeq] of oldSeqs.entries()) newSeqs[oldSeq] = seq;
    const columns = [this.#kinds, this.#nodes, this.#rooms, this.#messages, this.#lines, this.#bodies];
    const values = new Float64Array(this.length);
    for (const column of [...columns, this.#timesUs, this.#positions]) {
      for (let seq = 0; seq < this.length; seq++) values[seq] = column.get(itemAt(oldSeqs, seq));
      for (let seq = 0; seq < this.length; seq++) column.set(seq, values[seq]);
    }
    // A read began before each of the lines that were written while it lasted.
    for (const [read, start] of this.#readStarts)
      this.#readStarts.set(
        read,
        newSeqs.subarray(start, read + 1).reduce((a, b) => Math.min(a, b)),
      );
    this.#readStarts = renumbered(this.#readStarts, newSeqs);
    this.#details = renumbered(this.#details, newSeqs);
    this.#largePositions = renumbered(this.#largePositions, newSeqs);
    for (let message = 0; message < this.messages.texts.length; message++) this.#arrivals.set(message, none);
    for (let seq = 0; seq < this.length; seq++) this.#index(seq);
  }

  /**
   * Treats all files as one, as if their clocks agreed. That is good enough for a chart, but not for a verdict.
   * Afterwards, the events have other numbers, and no longer know their files.
   */
  mergeFiles(): void {
    this.files.splice(0, this.files.length, { name: 'all files', start: 0, end: this.length });
    this.sortByTime();
  }

  kindOf(seq: number) {
    return eventKinds[this.#kinds.get(seq)] as Exclude<LineKind, 'options'>;
  }

  /** Returns the number of the event's node, or a negative number if its line names no node. */
  nodeOf(seq: number): number {
    return this.#nodes.get(seq);
  }

  /** Returns the number of the event's message, or a negative number if its line names no message. */
  messageOf(seq: number): number {
    return this.#messages.get(seq);
  }

  /** Undefined unless the log `hasTimes`. */
  timeUsOf(seq: number): number | undefined {
    return this.hasTimes ? this.#timesUs.find(seq) : undefined;
  }

  isTimed(seq: number): boolean {
    return this.#timesUs.find(seq) !== undefined;
  }

  /** The position that the logged system gave to the message. */
  positionOf(seq: number): number | bigint | undefined {
    return this.#positions.find(seq) ?? this.#largePositions.get(seq);
  }

  detailsOf<Kind extends (typeof detailedKinds)[number]>(seq: number): LineOf<Kind> {
    return this.#details.get(seq) as LineOf<Kind>;
  }

  /** The messages that a read returned, or that a list has gained. */
  messagesReadAt(seq: number): readonly { readonly message: number; readonly body: string | undefined }[] {
    return this.detailsOf<'read' | 'listed'>(seq).messages.map((item) => {
      const { message, body } = typeof item === 'object' ? item : { message: item, body: undefined };
      return { message: this.messages.numberOf(message), body };
    });
  }

  /** The messages that a node gets with this event, in order. A pending entry of a list does not count. */
  messagesGotAt(seq: number): readonly number[] {
    const kind = this.kindOf(seq);
    if (kind === 'delivered' || kind === 'applied') return [this.messageOf(seq)];
    if (kind !== 'read' && kind !== 'listed') return [];
    return this.detailsOf<'listed'>(seq).messages.flatMap((item) => {
      const { message, pending = false } = typeof item === 'object' ? item : { message: item };
      return pending ? [] : this.messages.numberOf(message);
    });
  }

  bodyOf(seq: number): string | undefined {
    return this.#bodyTexts[this.#bodies.get(seq)];
  }

  originalBodyOf(message: number): string | undefined {
    return this.#bodyTexts[this.#originalBodies.get(message)];
  }

  /** Whether this entry of `messages` is really the id of an edit, a deletion or a removal. */
  isChange(message: number): boolean {
    return this.#changes.has(message);
  }

  marksOf(broadcastSeq: number): { readonly isProbe: boolean; readonly mayBeRefused: boolean } {
    const line = this.#details.get(broadcastSeq);
    const { probe = false, underLoad = false } = line?.event === 'broadcast' ? line : {};
    return { isProbe: probe, mayBeRefused: underLoad };
  }

  /** The first event after the read began. */
  startOfRead(seq: number): number {
    return this.#readStarts.get(seq) ?? seq;
  }

  roomOf(seq: number): number {
    const room = this.#rooms.get(seq);
    return room === none ? this.roomOfMessage(this.messageOf(seq)) : room;
  }

  /** The room in which the message was broadcast, or else first delivered. */
  roomOfMessage(message: number): number {
    const room = this.#messageRooms.get(message);
    return room === none ? this.rooms.numberOf(defaultRoom) : room;
  }

  /** Whether this event's body differs from the body that was broadcast or, failing that, first delivered. */
  isAltered(seq: number): boolean {
    const body = this.bodyOf(seq);
    return body !== undefined && body !== this.originalBodyOf(this.messageOf(seq));
  }

  /** The event that broadcasts the message. */
  broadcastOf(message: number): number | undefined {
    return this.#broadcasts.find(message);
  }

  /**
   * Returns the message's `broadcast` event, if it shows when the message was sent. Returns undefined if there is no
   * such line, or if the log is one file and that line comes after the message's delivery or acknowledgement, and
   * not at the same time.
   */
  sentSeq(message: number): number | undefined {
    const seq = this.broadcastOf(message);
    const isLate =
      seq !== undefined && this.files.length === 1 && !this.#mayFollow(this.#arrivals.find(message) ?? seq, seq);
    return isLate ? undefined : seq;
  }

  /** The line of `sentSeq` for a message id, or -1. */
  sendLineOf({ id }: { readonly id: string }): number {
    return this.sentSeq(this.messages.numberOf(id)) ?? -1;
  }

  /** Whether two events have equal times, which give no order. An exported run keeps its sequence. */
  isTie(seq: number, other: number): boolean {
    return this.hasClock && !this.options?.sequenced && this.#timesUs.get(seq) === this.#timesUs.get(other);
  }

  /** The first event with the time of this one. */
  startOfTie(seq: number): number {
    if (seq === 0 || !this.isTie(seq - 1, seq)) return seq;
    let start = 0;
    for (let end = seq; start < end;) {
      const middle = (start + end) >>> 1;
      if (this.isTie(middle, seq)) end = middle;
      else start = middle + 1;
    }
    return start;
  }

  /** The first event after those with the time of this one. */
  endOfTie(seq: number): number {
    let end = seq + 1;
    while (end < this.length && this.isTie(end, seq)) end++;
    return end;
  }

  #mayFollow(seq: number, other: number): boolean {
    return seq >= other || this.isTie(seq, other);
  }

  /** Whether one node logged both events in one file, in this order. */
  isBefore(seq: number, other: number): boolean {
    return seq < other && this.nodeOf(seq) === this.nodeOf(other) && this.fileOf(seq) === this.fileOf(other);
  }

  locationOf(seq: number): { readonly file: string; readonly line: number } {
    return { file: this.fileOf(seq).name, line: this.#lines.get(seq) };
  }

  fileOf(seq: number): RecordedFile {
    return itemAt(this.files, partitionPoint(this.files, ({ start }) => start <= seq) - 1);
  }

  #addLine(text: string, location: SourceLocation): LineMistake | undefined {
    const logged = readLine(text);
    if (logged.kind === 'mistake') return logged.mistake;
    if (logged.kind === 'event') return this.#add(logged.event, logged.fields, location);
    this.skipped.add(logged.fields, location);
    return undefined;
  }

  #add(parsed: HistoryLine, fields: LineFields, location: SourceLocation): LineMistake | undefined {
    if (parsed.event === 'options') {
      this.options = parsed;
      const wrong = findContradiction(parsed);
      return wrong && { message: wrong.reason, remedy: `remove "${wrong.key}"` };
    }
    const lineTime = timeOfLine(fields);
    if (lineTime.kind === 'mistake') return lineTime.mistake;
    const time = lineTime.kind === 'time' ? lineTime.time : undefined;
    this.hasLoggerTexts ||= fields.level !== undefined && 'message' in parsed && String(parsed.message).includes(' ');
    if (time !== undefined && this.timeSurvey.count === 0 && looksLikeEpochSeconds(time))
      return {
        message: `expected milliseconds as "${time.field}", but ${fields[time.field]} looks like seconds since 1970`,
        remedy: timeForms,
      };
    const seq = this.length;
    const message = 'message' in parsed ? this.messages.numberOf(parsed.message) : none;
    if (parsed.event === 'broadcast') {
      const earlier = this.broadcastOf(message);
      if (earlier !== undefined) return this.#describeReuse(parsed, earlier);
      if (parsed.probe || parsed.underLoad) this.#details.set(seq, parsed);
    }
    const mistake = 'change' in parsed ? this.#addChange(parsed, message) : undefined;
    if (mistake !== undefined) return mistake;
    const hasBody = parsed.event !== 'edit' && 'body' in parsed;
    const body = hasBody && parsed.body !== undefined ? this.#addBody(message, parsed.body) : none;
    if (body !== none) {
      this.hasBodies = true;
      if (parsed.event === 'broadcast' || this.#originalBodies.get(message) === none)
        this.#originalBodies.set(message, body);
    }
    const room = this.#roomOfLine(parsed);
    if (parsed.event === 'broadcast' || (parsed.event === 'delivered' && this.#messageRooms.get(message) === none)) {
      this.#messageRooms.set(message, room);
    }
    this.#kinds.set(seq, eventKinds.indexOf(parsed.event));
    this.#nodes.set(seq, 'node' in parsed && parsed.node !== undefined ? this.nodes.numberOf(parsed.node) : none);
    this.#rooms.set(seq, room);
    this.#messages.set(seq, message);
    this.#lines.set(seq, location.line);
    this.#bodies.set(seq, body);
    this.#counts.set(parsed.event, this.countOf(parsed.event) + 1);
    this.#timesUs.set(seq, time?.us);
    if (time !== undefined) this.timeSurvey.add(time, location);
    if (lineTime.kind === 'ambiguous') this.timeSurvey.addAmbiguous(lineTime.time, message, location);
    this.#addOptionalFields(parsed, seq);
    this.#index(seq);
    this.length++;
    return undefined;
  }

  /** Remembers the event if it is the broadcast or the first arrival of its message. */
  #index(seq: number): void {
    const kind = this.kindOf(seq);
    const message = this.messageOf(seq);
    if (kind === 'broadcast') this.#broadcasts.set(message, seq);
    const hasArrived = kind === 'delivered' || kind === 'acknowledged';
    if (hasArrived && this.#arrivals.get(message) === none) this.#arrivals.set(message, seq);
  }

  #addChange(parsed: LineOf<'edit' | 'delete' | 'removing'>, message: number): LineMistake | undefined {
    const change = this.messages.numberOf(parsed.change);
    const isReused = parsed.event !== 'removing' && this.#changes.has(change);
    if (isReused || change === message || this.broadcastOf(change) !== undefined)
      return {
        message: `the id ${quoteValue(parsed.change)} is used again`,
        remedy: 'give each edit, deletion and removal a unique id',
      };
    this.#changes.add(change);
    if (parsed.event !== 'edit') return undefined;
    const edit = `${message} ${parsed.body}`;
    if (this.#edits.has(edit) || parsed.body === this.originalBodyOf(message))
      return {
        message: `message ${quoteValue(parsed.message)} has had this body before`,
        remedy: 'versions are identified by their bodies, so add a version number to each body',
      };
    this.#edits.add(edit);
    return undefined;
  }

  /** Returns the body's index in `#bodyTexts`. A body that equals the message's original is not stored again. */
  #addBody(message: number, text: string): number {
    return text === this.originalBodyOf(message) ? this.#originalBodies.get(message) : this.#bodyTexts.push(text) - 1;
  }

  #addOptionalFields(parsed: HistoryLine, seq: number): void {
    const position = parsed.event === 'delivered' ? positionOf(parsed) : undefined;
    if (typeof position === 'bigint') this.#largePositions.set(seq, position);
    else this.#positions.set(seq, position);
    if (detailedKinds.some((kind) => kind === parsed.event)) this.#details.set(seq, parsed);
    if (parsed.event === 'read' && parsed.startLine !== undefined) {
      let start = seq;
      while (start > this.fileOf(seq).start && this.#lines.get(start - 1) >= parsed.startLine) start--;
      this.#readStarts.set(seq, start);
    }
    if (parsed.event !== 'read' && parsed.event !== 'listed') return;
    for (const { message } of this.messagesReadAt(seq))
      this.#messageRooms.set(message, this.#messageRooms.find(message) ?? this.roomOf(seq));
  }

  #describeReuse(parsed: LineOf<'broadcast'>, earlier: number): LineMistake {
    const { file, line } = this.locationOf(earlier);
    const room = this.#roomOfLine(parsed);
    return {
      message: `message ${quoteValue(parsed.message)} is broadcast again, after line ${line} of ${file}`,
      remedy:
        this.#rooms.get(earlier) === room
          ? 'each message needs an id of its own; if its sender tries again, log only the first time'
          : `ids must be unique in all rooms: log room and id, such as "${this.rooms.texts[room]}/${parsed.message}"`,
    };
  }

  /**
   * Returns `none` if the line's room must be looked up later, because the message's broadcast may be in a later file.
   */
  #roomOfLine(parsed: HistoryLine): number {
    if ('room' in parsed && parsed.room !== undefined) return this.rooms.numberOf(parsed.room);
    return 'message' in parsed && parsed.event !== 'broadcast' ? none : this.rooms.numberOf(defaultRoom);
  }

  /** The events of these kinds, in order. */
  seqsOf(kinds: readonly LineKind[]): readonly number[] {
    const seqs: number[] = [];
    for (let seq = 0; seq < this.length; seq++) if (kinds.includes(this.kindOf(seq))) seqs.push(seq);
    return seqs;
  }

  countOf(kind: LineKind): number {
    return this.#counts.get(kind) ?? 0;
  }
}

function renumbered<Value>(bySeq: ReadonlyMap<number, Value>, newSeqs: Int32Array): Map<number, Value> {
  return new Map(Array.from(bySeq, ([seq, value]) => [itemAt(newSeqs, seq), value]));
}
