/** The script of an HTML report. It starts the viewer of a finding when the reader opens that finding's page. */
import { render } from 'preact';
import type { DiagramData } from '../diagram-data.ts';
import { unpackData } from './unpack.ts';
import { Viewer } from './viewer.tsx';

let current: HTMLElement | undefined;

async function showViewer(): Promise<void> {
  if (current !== undefined) render(null, current);
  const page = document.querySelector('main.run') ?? document.getElementById(location.hash.slice(1) || 'none');
  const box = page?.querySelector<HTMLElement>('.viewer') ?? undefined;
  current = box;
  if (box === undefined) return;
  const diagram = await unpackData<DiagramData>(box.dataset.diagram ?? '');
  const items = Array.from(page?.querySelectorAll<HTMLElement>('.block :is(.steps li, .conflict tbody)') ?? []);
  if (current === box) render(<Viewer diagram={diagram} items={items} />, box);
}

addEventListener('hashchange', showViewer);
await showViewer();
