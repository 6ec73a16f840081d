/** Draws a terminal's output as SVG. It knows the few SGR codes that tutti prints, and throws at any other. */

const columnPx = 7.8;
const linePx = 19;
const marginPx = 18;

const colors: Readonly<Record<string, string>> = { 31: '#ff7b72', 32: '#7ee787', 33: '#e3b341', 39: '#e6edf3' };
const weights: Readonly<Record<string, string>> = { 1: ' font-weight="bold"', 2: ' fill-opacity="0.65"', 22: '' };

// biome-ignore lint/suspicious/noControlCharactersInRegex: an SGR code begins with ESC
const codePattern = /\u001b\[(\d+)m/;

export function terminalPicture(output: string): string {
  const lines = output.trimEnd().split('\n').map(spansOf);
  const widthPx = Math.ceil(Math.max(...lines.map(({ columns }) => columns)) * columnPx) + 2 * marginPx;
  const heightPx = lines.length * linePx + 2 * marginPx;
  const texts = lines.flatMap(({ spans }, row) =>
    spans === '' ? [] : `<text y="${marginPx + 14 + row * linePx}" xml:space="preserve">${spans}</text>`,
  );
  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${widthPx} ${heightPx}" width="${widthPx}">
<rect width="${widthPx}" height="${heightPx}" rx="8" fill="#0d1117"/>
<g font-family="Menlo, Consolas, 'DejaVu Sans Mono', monospace" font-size="13">
${texts.join('\n')}
</g>
</svg>
`;
}

/** Each span has its own position, so that a glyph from another font does not shift the later columns. */
function spansOf(line: string) {
  let color = colors[39];
  let weight = '';
  let columns = 0;
  let spans = '';
  for (const [index, part] of line.split(codePattern).entries()) {
    if (index % 2 === 1) {
      if (!(part in colors || part in weights)) throw new Error(`unknown SGR code ${part}`);
      color = colors[part] ?? color;
      weight = weights[part] ?? weight;
      continue;
    }
    const x = (marginPx + columns * columnPx).toFixed(1);
    const text = part.replaceAll('&', '&amp;').replaceAll('<', '&lt;');
    if (part.trim() !== '') spans += `<tspan x="${x}" fill="${color}"${weight}>${text}</tspan>`;
    columns += part.length;
  }
  return { spans, columns };
}
