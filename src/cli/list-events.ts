/** The events that `replay --until` and `--follow` print before the block. */
import { InputError } from '../api/inputs.ts';
import { type EventFilter, eventListOf } from '../explain/trace/event-list.ts';
import { eventLines } from '../report/log-text.ts';
import type { RunOptions, TimelineRow } from '../run/index.ts';
import { nearest } from '../scenario/index.ts';
import type { Terminal } from './terminal.ts';

/** Returns undefined without `--until` and `--follow`. @throws InputError if `follow` matches no event. */
export function listEvents(
  options: RunOptions,
  violatingEvent: number | undefined,
  filter: EventFilter,
  terminal: Terminal,
): readonly TimelineRow[] | undefined {
  const { until, follow } = filter;
  if (until === undefined && follow === undefined) return undefined;
  const { rows, nodes, isCutShort } = eventListOf(options, violatingEvent, filter);
  if (isCutShort) terminal.log('the run is long: only its last two million events are listed');
  if (follow === undefined || rows.length > 0) return rows;
  const near = nearest(follow, nodes);
  const message = `no event concerns ${JSON.stringify(follow)}${near === undefined ? '' : `; did you mean "${near}"?`}`;
  throw InputError.of('--follow', message, "give a node's name, a message's id, or ROOM#POSITION");
}

export function printEvents(rows: readonly TimelineRow[], terminal: Terminal): void {
  if (rows.length > 0) terminal.print(`${eventLines(rows, terminal.colors).join('\n')}\n`);
}
