/** The playback controls: buttons to play, pause and step, and the time bar. */
import { useMemo } from 'preact/hooks';
import type { RowSelection } from '../../pictures/browser/selection.ts';
import { formatTime, type Row } from '../../pictures/diagram-data.ts';
import type { PlaybackFrame, Playhead } from './frame.ts';
import type { Playback } from './playback.ts';
import { TimeBar } from './time-bar.tsx';
import { scaleThrough } from './time-scale.ts';

/** The fault-injection phase always takes this share of the time bar, so that the user's actions do not rescale it. */
const healPercent = 75;

export function Transport({ frame, playback }: { readonly frame: PlaybackFrame; readonly playback: Playback }) {
  const { scene, atUs } = frame;
  const { healUs, diagram } = scene;
  const { seek, isPlaying, endUs } = playback;
  const scale = useMemo(
    () => scaleThrough(diagram.rows, [0, healUs, Math.max(endUs, healUs + 1)], [0, healPercent, 100]),
    [diagram, endUs],
  );
  return (
    <div class="transport" style={{ '--heal': `${healPercent}%` }}>
      <button type="button" onClick={() => seek({ atUs: 0 })}>
        Start
      </button>
      <button type="button" onClick={() => seek(stepFrom(frame, 'back'))}>
        Back
      </button>
      <button type="button" class="primary" onClick={playback.toggle}>
        {isPlaying ? 'Pause' : 'Play'}
      </button>
      <button type="button" onClick={() => seek(stepFrom(frame, 'forward'))}>
        Step
      </button>
      <button type="button" onClick={() => seek({ atUs: endUs })}>
        End
      </button>
      <select
        aria-label="Speed"
        value={playback.speed}
        onChange={({ currentTarget }) => playback.setSpeed(Number(currentTarget.value))}
      >
        {[0.25, 1, 4, 16].map((speed) => (
          <option key={speed} value={speed}>
            {speed}×
          </option>
        ))}
      </select>
      <time class="now">{formatTime(atUs)}</time>
      <TimeBar {...rowSelectionOf(frame, seek)} clock={{ scale, atUs, seek: (us) => seek({ atUs: Math.round(us) }) }} />
    </div>
  );
}

export function rowSelectionOf(frame: PlaybackFrame, seek: Playback['seek']): RowSelection {
  return {
    diagram: frame.scene.diagram,
    selected: frame.row,
    select: (row) => seek(cursorAt(frame, row ?? frame.row)),
  };
}

function cursorAt({ scene }: PlaybackFrame, row: number): Playhead {
  return { atUs: scene.diagram.rows[row]?.atUs ?? 0, selected: { diagram: scene.diagram, row } };
}

/** Whether stepping stops at this row. It skips timers, reads, disk operations, and packets that carry no message. */
export function isNotable({ level, kind, to, messageIds }: Row): boolean {
  if (level === 'main' || level === 'timeline') return true;
  return to === undefined ? kind !== 'step' : messageIds.length > 0;
}

/** Returns the cursor at the next or previous notable event. An event with several rows counts as one step. */
export function stepFrom(frame: PlaybackFrame, direction: 'back' | 'forward'): Playhead {
  const { rows } = frame.scene.diagram;
  const target =
    direction === 'forward'
      ? rows.find((row, index) => index > frame.row && isNotable(row))
      : rows.findLast((row) => (row.event < frame.event || row.atUs < frame.atUs) && isNotable(row));
  if (target === undefined) return { atUs: direction === 'forward' ? frame.scene.endUs : 0 };
  return cursorAt(
    frame,
    rows.findLastIndex(({ event, atUs }) => event === target.event && atUs === target.atUs),
  );
}
