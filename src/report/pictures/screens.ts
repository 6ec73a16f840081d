/**
 * Draws the screenshots of a run's browser clients side by side in one SVG. Highlights are overlaid on the unmodified
 * screenshots.
 */
import { itemAt } from '../../base/lists.ts';
import type { PageScreen, Screens } from '../../run/screens.ts';
import type { Box, Sighting } from '../../simulator/index.ts';
import { formatTimestamp } from '../format.ts';
import { wrap } from '../width.ts';
import { type Markup, markup } from './markup.ts';
import { palette } from './style.ts';

const maxColumns = 3;
const margin = 16;
const lineHeight = 22;
const fontSize = 15;
/** The width in pixels of one character of a monospaced font at `fontSize`. */
const characterWidth = 9.1;
const sizeWithoutScreenshot = { width: 480, height: 120 };

const [ink] = palette.ink;
const [markColor] = palette.violation;

/** `headline` says what the screens show. */
export function screensSvg({ pages, atUs, event }: Screens, headline: string | undefined): Markup {
  const sizes = pages.flatMap(({ png }) => (png === undefined ? [] : sizeOfPng(png)));
  const width = Math.max(sizeWithoutScreenshot.width, ...sizes.map((size) => size.width));
  const height = Math.max(sizeWithoutScreenshot.height, ...sizes.map((size) => size.height));
  const columns = Math.min(maxColumns, pages.length);
  const wholeWidth = columns * (width + margin) + margin;
  const when = `at ${formatTimestamp(atUs)}, event ${event}`;
  const title = wrapAll([headline ?? [], when].flat(), wholeWidth - 2 * margin);
  const captions = pages.map((page) => wrapAll(captionOf(page), width));
  const captionHeight = Math.max(...captions.map((lines) => lines.length)) * lineHeight + margin / 2;
  const top = title.length * lineHeight + 2 * margin;
  const rowHeight = captionHeight + height + margin;
  const wholeHeight = top + Math.ceil(pages.length / columns) * rowHeight;
  const cells = pages.map((page, nth) => {
    const x = margin + (nth % columns) * (width + margin);
    const y = top + Math.floor(nth / columns) * rowHeight;
    return [textAt(x, y, itemAt(captions, nth)), screenAt({ x, y: y + captionHeight, width, height }, page)];
  });
  return markup`<svg xmlns="http://www.w3.org/2000/svg" class="screens" role="img" width="${wholeWidth}" height="${wholeHeight}" viewBox="0 0 ${wholeWidth} ${wholeHeight}">
<title>${headline ?? when}</title>
<rect width="100%" height="100%" fill="${palette.paper[0]}"/>
${textAt(margin, margin, title)}${cells}</svg>\n`;
}

/** Returns a screenshot's caption: the client's name, its state, and a line for each highlighted message. */
function captionOf({ name, isFreshClient, sent, remark, sightings }: PageScreen): readonly string[] {
  const role = isFreshClient ? ', a fresh client' : sent.length > 0 ? `, the sender of ${sent.join(' and ')}` : '';
  return [`${name}${role}`, ...(remark === undefined ? [] : [remark]), ...sightings.map(describeSighting)];
}

function describeSighting({ id, elements, gap, elsewhere }: Sighting): string {
  if (elements.length === 0) {
    const place = gap === undefined ? ', or any message before it' : '; it belongs at the dashed line';
    const other =
      elsewhere === undefined ? '' : `. Its text is in "${elsewhere}", which the \`messages\` selector does not match`;
    return `does not show ${id}${place}${other}`;
  }
  const pendingCount = elements.filter(({ isPending }) => isPending).length;
  const unseenCount = elements.filter(({ height }) => height === 0).length;
  const isSingle = elements.length === 1;
  return [
    `shows ${id}${isSingle ? '' : ` ${elements.length} times`}`,
    ...(pendingCount === 0 ? [] : [isSingle ? 'as pending' : `${pendingCount} as pending`]),
    ...(unseenCount === 0 ? [] : [isSingle ? 'out of view' : `${unseenCount} out of view`]),
  ].join(', ');
}

/** The nested `svg` element clips highlights that lie outside the screenshot. */
function screenAt({ x, y, width, height }: Box, { png, sightings }: PageScreen): Markup {
  const size = png === undefined ? undefined : sizeOfPng(png);
  const image =
    size && markup`<image width="${size.width}" height="${size.height}" href="data:image/png;base64,${png}"/>`;
  return markup`<svg x="${x}" y="${y}" width="${width}" height="${height}">
<rect width="100%" height="100%" fill="${palette.rule[0]}"/>${image}
<g fill="none" stroke="${markColor}" stroke-width="3">${sightings.map(marksOf)}</g>
<rect width="100%" height="100%" fill="none" stroke="${ink}"/>
</svg>\n`;
}

function marksOf({ elements, gap }: Sighting): readonly Markup[] {
  if (gap !== undefined) return [markup`<path d="M${gap.x} ${gap.y}h${gap.width}" stroke-dasharray="9 6"/>`];
  return elements
    .filter(({ height }) => height > 0)
    .map(
      ({ x, y, width, height }) =>
        markup`<rect x="${x - 3}" y="${y - 2}" width="${width + 6}" height="${height + 4}" rx="4"/>`,
    );
}

/** Draws lines of text at this position, with the first line in bold. */
function textAt(x: number, y: number, lines: readonly string[]): readonly Markup[] {
  return lines.map(
    (line, nth) =>
      markup`<text x="${x}" y="${y + nth * lineHeight + fontSize}" fill="${ink}" style="font:${nth === 0 ? 'bold ' : ''}${fontSize}px monospace">${line}</text>\n`,
  );
}

function wrapAll(lines: readonly string[], width: number): readonly string[] {
  return lines.flatMap((line) => wrap(line, Math.floor(width / characterWidth)));
}

/** The header of a PNG has its size in bytes 16 to 23. */
function sizeOfPng(png: string): { readonly width: number; readonly height: number } {
  const header = Buffer.alloc(24, png.slice(0, 32), 'base64');
  return { width: header.readUInt32BE(16), height: header.readUInt32BE(20) };
}
