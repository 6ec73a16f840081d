/** Sabotage of edits and deletions: far from a fault, each version that is dropped, reverted or resurrected is a finding. */
import { resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { EventOf, HistoryEvent } from '../../../src/checker/index.ts';
import { withWholeLists } from './list-damages.ts';
import { judge, type Recording, record } from './recordings.ts';

type Listed = EventOf<'listed'>;
type Change = EventOf<'edit' | 'delete'>;

/** The fault comes in the middle, 14 s away from the first changes and from the last. */
const faults = [{ at: '16s', crash: 'server', restart: '1s' }];

const operations = [0, 32].flatMap((startSeconds) =>
  ['c1', 'c2'].flatMap((client) =>
    [['edit'], ['delete'], ['edit', 'edit'], ['edit', 'delete']].flatMap((kinds, nth) => {
      const name = `${client}-${startSeconds}-${nth}`;
      const at = (step: number) => `${startSeconds * 1_000 + 800 + 100 * nth + 300 * step}ms`;
      const changes = kinds.map((kind, step) => ({ at: at(1 + step), client, [kind]: name }));
      return [{ at: at(0), client, broadcast: 'general', name }, ...changes];
    }),
  ),
);

let recorded: Recording | undefined;

function soundRecording(weaker: object): Recording {
  const run = (name: string) => resolve(`test/detection/seeded-bugs/editable-chat/${name}.mjs`);
  const client = { run: run('client'), role: 'client', count: 3, after: ['server'] };
  const keys = { programs: { server: { run: run('server') }, client }, topology: { rooms: ['general'] }, operations };
  recorded ??= withWholeLists(record({ name: 'changes', keys, faults }));
  const scenario = { ...recorded.scenario, guarantees: { ...recorded.scenario.guarantees, ...weaker } };
  return { scenario, events: recorded.events.filter(({ type }) => type !== 'delivered') };
}

/** The last change of each message, with the text before it, and the message before that one in the room. */
function lastChangesOf({ events }: Recording) {
  const changes = events.filter((event): event is Change => event.type === 'edit' || event.type === 'delete');
  const order = [
    ...new Set(events.flatMap((event) => (event.type === 'listed' ? event.entries.map(({ message }) => message) : []))),
  ];
  return changes
    .filter((change) => change === changes.findLast(({ message }) => message === change.message))
    .map((change) => {
      const { message } = change;
      const texts = events.flatMap((event) =>
        (event.type === 'sent' || event.type === 'edit') && event.message === message && event.seq < change.seq
          ? [event.content]
          : [],
      );
      const older = new Set(order.slice(0, order.indexOf(message)));
      /** Gives a list or a read the version before the change. */
      const undo = <Entry extends { message: string }>(entries: readonly Entry[]) => {
        const others = entries.filter((entry) => entry.message !== message);
        const place = others.findLastIndex((entry) => older.has(entry.message)) + 1;
        return [
          ...others.slice(0, place),
          { message, content: texts.at(-1), isPending: false },
          ...others.slice(place),
        ];
      };
      return { change, undo };
    });
}

function checksOf(recording: Recording, events: readonly HistoryEvent[]): readonly string[] {
  return judge({ ...recording, events }).findings.map(({ check }) => check);
}

describe.each([
  ['atomic broadcast', {}],
  ['at least once', { delivery: 'at-least-once', order: ['per-sender'] }],
  ['to connected clients', { to: 'connected', persisted: false }],
] as const)('a damaged history of changes, under %s', (name, weaker) => {
  /** Without persistence, the crash may take any earlier change. */
  const casesOf = (recording: Recording) => {
    const crash = recording.events.findLast(({ type }) => type === 'fault')!;
    const cases = lastChangesOf(recording).filter(
      ({ change }) => name !== 'to connected clients' || change.seq > crash.seq,
    );
    expect(cases.length).toBeGreaterThanOrEqual(8);
    return cases;
  };
  const membersOf = ({ events }: Recording) => events.flatMap((event) => (event.type === 'joined' ? event.node : []));
  const nounOf = ({ type }: Change) => (type === 'edit' ? 'edit' : 'deletion');

  it('passes without a damage', () => {
    expect(judge(soundRecording(weaker)).findings).toEqual([]);
  });

  it('diverges if one device drops a change', () => {
    const recording = soundRecording(weaker);
    for (const { change, undo } of casesOf(recording))
      for (const node of membersOf(recording)) {
        const isHit = (event: HistoryEvent): event is Listed =>
          event.type === 'listed' && event.node === node && event.seq > change.seq;
        const events = recording.events.map((event) =>
          isHit(event) ? { ...event, entries: undo(event.entries) } : event,
        );
        expect(checksOf(recording, events), `${change.change} at node ${node}`).toEqual([`${nounOf(change)}-missed`]);
      }
  });

  it('is reverted if one list goes back for a moment', () => {
    const recording = soundRecording(weaker);
    for (const { change, undo } of casesOf(recording))
      for (const node of membersOf(recording)) {
        const later = recording.events.find(
          (event): event is Listed =>
            event.type === 'listed' && event.node === node && event.atUs! > change.atUs! + 500_000,
        )!;
        const events = recording.events.map((event) =>
          event === later ? { ...later, entries: undo(later.entries) } : event,
        );
        expect(checksOf(recording, events), `${change.change} at node ${node}`).toEqual([`${nounOf(change)}-reverted`]);
      }
  });

  if (name !== 'to connected clients')
    it('has a lost update if the final read lacks a change', () => {
      const recording = soundRecording(weaker);
      for (const { change, undo } of casesOf(recording)) {
        const events = recording.events.map((event) =>
          event.type === 'read' ? { ...event, items: undo(event.items) } : event,
        );
        expect(checksOf(recording, events), change.change).toEqual([`${nounOf(change)}-lost`]);
      }
    });
});
