/** One run at the cursor: its guarantees, its network, the screens of its members, and its findings. */
import { useState } from 'preact/hooks';
import type { SavedRun } from '../../../search/failures/failure.ts';
import { runText } from '../../../search/failures/file-data.ts';
import { argumentsOf } from '../../arguments.ts';
import { formatTime } from '../../pictures/diagram-data.ts';
import { markup } from '../../pictures/markup.ts';
import { type ShownTile, tilesMarkup } from '../../pictures/tiles.ts';
import { hasHappened, savedFolder } from '../scene.ts';
import { Chats } from './chats.tsx';
import { Embedded } from './embedded.tsx';
import type { PlaybackFrame } from './frame.ts';
import { Network, type NetworkProps } from './network.tsx';
import type { RunState } from './runs.ts';

interface PanelProps extends Omit<NetworkProps, 'frame'> {
  readonly run: RunState;
  readonly frame: PlaybackFrame | undefined;
  onSeek(atUs: number): void;
}

export function RunPanel({ run: { scene, saved, error, stage }, frame, onSeek, ...network }: PanelProps) {
  const [downloaded, setDownloaded] = useState<SavedRun>();
  const isBusy = stage === 'running';
  const name = scene?.protocol ?? 'run';
  const file = `${name}-${saved?.digest?.slice(0, 8) ?? 'unfinished'}.json`;
  const save = () => {
    if (isBusy || saved === undefined) return;
    download(file, runText(saved));
    setDownloaded(saved);
  };
  return (
    <section class={`panel ${stage}`} aria-label={name}>
      <header>
        <h2>{scene?.protocol ?? (isBusy ? 'Running…' : 'No result')}</h2>
        <p title={scene?.summary}>
          <span>{scene?.summary}</span>
        </p>
        {saved?.digest && <code title="Digest of the run">{saved.digest}</code>}
        <button type="button" aria-disabled={isBusy || saved === undefined} onClick={save}>
          Save
        </button>
      </header>
      {saved && downloaded === saved && <ReplayHint saved={saved} file={file} />}
      {error && (
        <p role="alert" class="banner bad">
          {error}. Your actions are kept, and Undo takes back the last one.
        </p>
      )}
      {frame && (
        <>
          <Tiles frame={frame} onSeek={onSeek} />
          <Network frame={frame} {...network} />
          <Chats frame={frame} />
          <Findings frame={frame} onSeek={onSeek} />
        </>
      )}
    </section>
  );
}

/** The paths of the user's own files are relative to `failures`, so a run that names one must move there. */
function ReplayHint({ saved: { scenario, protocol, set }, file }: { readonly saved: SavedRun; readonly file: string }) {
  const mustMove = [scenario, protocol].some((path) => path?.startsWith('.'));
  const words = argumentsOf({
    command: 'replay',
    file: mustMove ? `${savedFolder}/${file}` : file,
    options: { set },
  });
  return (
    <p role="status" class="banner">
      {mustMove && `Move the file into the folder ${savedFolder} of your project. `}
      Repeat this run with <code class="command">npx tutti {words}</code>
    </p>
  );
}

function download(file: string, text: string): void {
  const href = URL.createObjectURL(new Blob([text], { type: 'application/json' }));
  Object.assign(document.createElement('a'), { href, download: file }).click();
  URL.revokeObjectURL(href);
}

type PartProps = Pick<PanelProps, 'onSeek'> & { readonly frame: PlaybackFrame };

/** The time of a violation is a button that moves the cursor there. */
function Tiles({ frame, onSeek }: PartProps) {
  const tiles = frame.scene.guarantees.map((tile): ShownTile => {
    if (tile.status !== 'violated') return tile;
    const { atUs } = tile.finding;
    const isAhead = !hasHappened(tile.finding, frame);
    const text = markup`<button type="button" class="jump" value="${atUs}">${isAhead ? 'will fail' : 'failed'} at ${formatTime(atUs)}</button>`;
    return { name: tile.name, status: isAhead ? 'ahead' : 'violated', text };
  });
  const onClick = ({ target }: MouseEvent) => target instanceof HTMLButtonElement && onSeek(Number(target.value));
  return <Embedded content={tilesMarkup(tiles)} aria-live="polite" onClick={onClick} />;
}

function Findings({ frame, onSeek }: PartProps) {
  const { findings, warnings } = frame.scene;
  return (
    <div class="findings">
      {findings.map((finding, index) => {
        const { atUs, description, where, property } = finding;
        const isError = property === 'contract';
        return (
          <p
            key={index}
            role={isError ? 'alert' : undefined}
            class={`banner ${isError || hasHappened(finding, frame) ? 'bad' : 'faint'}`}
          >
            <button type="button" class="jump" onClick={() => onSeek(atUs)}>
              {formatTime(atUs)}
            </button>{' '}
            <b>{description}</b>
            {where && ` (${where})`}.
          </p>
        );
      })}
      {warnings.map((warning) => (
        <p key={warning} class="banner warn">
          {warning}
        </p>
      ))}
    </div>
  );
}
