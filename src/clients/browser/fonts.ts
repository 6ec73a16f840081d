/**
 * Gives Chromium a few common fonts of the real machine. No font cache outlives a run, and a desktop has thousands of
 * fonts, which each boot would read. The real /etc/fonts also differs between machines.
 */
import { existsSync, mkdirSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';

const systemFonts = '/usr/share/fonts';
/** This folder is in memory, so that disk faults do not affect the fonts. */
const folder = '/dev/shm/fonts';

const commonFont =
  /^((DejaVu|Liberation)(Sans|Serif|SansMono|Mono)|NotoSans|NotoColorEmoji)(-Regular|-Bold|-Italic|-Oblique)?\.ttf$/;

/** For each generic family, Chromium uses the first font in the list that is installed. */
const families = {
  'sans-serif': ['Liberation Sans', 'DejaVu Sans', 'Noto Sans'],
  serif: ['Liberation Serif', 'DejaVu Serif'],
  monospace: ['Liberation Mono', 'DejaVu Sans Mono'],
};

/** Returns the path of a fonts.conf(5). */
export function configureFonts(): string {
  const file = join(folder, 'fonts.conf');
  if (existsSync(file)) return file;
  mkdirSync(folder, { recursive: true });
  const paths = existsSync(systemFonts) ? readdirSync(systemFonts, { recursive: true, encoding: 'utf8' }) : [];
  const byName = new Map(paths.map((path) => [basename(path), join(systemFonts, path)]));
  const common = [...byName].filter(([name]) => commonFont.test(name));
  for (const [name, path] of common) if (!existsSync(join(folder, name))) symlinkSync(path, join(folder, name));
  writeFileSync(file, configurationOf(common.length > 0 ? folder : systemFonts));
  return file;
}

function configurationOf(fontFolder: string): string {
  const tags = (names: readonly string[]) => names.map((name) => `<family>${name}</family>`).join('');
  const aliases = Object.entries(families).map(
    ([generic, names]) => `<alias>${tags([generic])}<prefer>${tags(names)}</prefer></alias>`,
  );
  const fallback = `<match><edit name="family" mode="append_last"><string>sans-serif</string></edit></match>`;
  const folders = `<dir>${fontFolder}</dir><cachedir>${folder}-cache</cachedir>`;
  return `<fontconfig>${folders}${fallback}${aliases.join('')}</fontconfig>`;
}
