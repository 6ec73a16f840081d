/** Renders the table of a conflict between replicas. Each cell has the whole state, and highlights its changes. */
import type { StateTable } from '../../run/evidence.ts';
import { isChanged, stateTableHeadingOf, withSigns } from '../state-table.ts';
import { formatTime } from './diagram-data.ts';
import { type Markup, markup } from './markup.ts';

export function stateTableOf(table: StateTable): Markup {
  const { nodes, fields, rows } = table;
  const marked = (text: string) => withColors(table, withSigns(table, text));
  const bodies = rows.map(({ atUs, text, cells }, row) => {
    const states = cells.map(({ isDown, values }, column) => {
      const shown = values.map((value, field) => {
        const isNew = row > 0 && isChanged(table, row, column, field);
        const content = isNew ? markup`<mark>${marked(value)}</mark>` : marked(value);
        return (
          value !== '' && markup`<span class="field"><span class="faint">${fields[field]}</span> ${content}</span> `
        );
      });
      return isDown ? markup`<td class="down"><span class="field warn">down</span> ${shown}` : markup`<td>${shown}`;
    });
    return markup`<tbody><tr><th scope="rowgroup" colspan="${nodes.length}"><time>${formatTime(atUs)}</time> ${marked(text)}<tr>${states}\n`;
  });
  return markup`<div class="scroll"><table class="conflict">
<caption>${withColors(table, stateTableHeadingOf(table))} <small>‹3› stands for three other items</small></caption>
<thead><tr>${nodes.map((name) => markup`<th scope="col">${name}`)}
${bodies}</table></div>`;
}

/** Colours each rival in a text that already has their signs. */
function withColors({ messages }: StateTable, signed: string): Markup {
  const parts = signed.split(/([*+]\w+(?:[.-]\w+)*)/).map((part) => {
    const color = ['good', 'bad'][messages.indexOf(part.slice(1))];
    return color === undefined ? part : markup`<span class="${color}">${part}</span>`;
  });
  return markup`${parts}`;
}
