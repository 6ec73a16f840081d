/** The script of an HTML report. It starts the viewer of a finding when the reader opens that finding's page. */
import { render } from 'preact';
import type { DiagramData } from '../diagram-data.ts';
import { Viewer } from './viewer.tsx';

/** The page holds each diagram as JSON, compressed with gzip, in base64. */
function unpack(base64: string): Promise<DiagramData> {
  const bytes = Uint8Array.from(atob(base64), (letter) => letter.charCodeAt(0));
  return new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip'))).json();
}

let current: HTMLElement | undefined;

async function showViewer(): Promise<void> {
  if (current !== undefined) render(null, current);
  const page = document.querySelector('main.run') ?? document.getElementById(location.hash.slice(1) || 'none');
  const box = page?.querySelector<HTMLElement>('.viewer') ?? undefined;
  current = box;
  if (box === undefined) return;
  const diagram = await unpack(box.dataset.diagram ?? '');
  if (current === box) render(<Viewer diagram={diagram} />, box);
}

addEventListener('hashchange', showViewer);
await showViewer();
