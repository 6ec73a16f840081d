/** The row of tiles, in a report and in `play`. */
import type { Tile } from '../tiles.ts';
import { type Markup, markup } from './markup.ts';

/** `ahead` is a violation that the cursor of `play` has not reached yet. */
export interface ShownTile extends Pick<Tile, 'name'> {
  readonly status: Tile['status'] | 'ahead';
  readonly text: string | Markup;
}

const rules: Readonly<Record<Tile['name'], string>> = {
  ordered: 'Members get the messages in the claimed order.',
  'exactly-once': 'No member gets a message twice, altered or invented.',
  'all-or-nothing': 'A message that is acknowledged or delivered reaches all members.',
  persisted: 'An acknowledged message survives crashes.',
  'on time': 'A message arrives within the deadline unless a fault delays it, and the system recovers from each fault.',
  liveness: 'Sends succeed while nothing fails, and the system recovers from each fault.',
};

export function tilesMarkup(tiles: readonly ShownTile[]): Markup {
  const items = tiles.map(
    ({ name, status, text }) =>
      markup`<li class="${status}" aria-label="${name}" title="${rules[name]}"><b>${name}</b>${text}</li>`,
  );
  return markup`${tiles.length > 0 && markup`<ul class="guarantees">${items}</ul>`}`;
}
