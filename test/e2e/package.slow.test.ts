/** The manual as users get it: in the archive of `npm pack`. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';

let root = '';

beforeAll(() => {
  const folder = mkdtempSync(join(tmpdir(), 'tutti-'));
  // npm runs `prepare` even with --ignore-scripts, and a build would replace dist under the other tests.
  const flags = ['--silent', '--ignore-scripts', '--script-shell=true', `--pack-destination=${folder}`];
  const archive = execFileSync('npm', ['pack', ...flags], { encoding: 'utf8' }).trim();
  execFileSync('tar', ['-xzf', archive], { cwd: folder });
  root = join(folder, 'package');
  return () => rmSync(folder, { recursive: true });
});

function pages(): string[] {
  return readdirSync(root, { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.md'));
}

function proseOf(page: string): string {
  return readFileSync(join(root, page), 'utf8').replace(/^```.*?^```$/gms, '');
}

/** The links that stay in the package, as paths from its root. */
function linksOf(page: string): { file: string; anchor: string | undefined }[] {
  return Array.from(proseOf(page).matchAll(/\]\((?!https:)([^)#]*)(?:#([^)]*))?\)/g), ([, path, anchor]) => ({
    file: path ? join(dirname(page), path) : page,
    anchor,
  }));
}

/** As GitHub makes them from headings. */
function anchorsOf(page: string): string[] {
  return Array.from(proseOf(page).matchAll(/^#+ (.*)$/gm), ([, heading = '']) =>
    heading
      .toLowerCase()
      .replace(/[^\w -]/g, '')
      .replaceAll(' ', '-'),
  );
}

it('every link leads to a packed file, and to a heading of that file', () => {
  const dead = pages().flatMap((page) =>
    linksOf(page)
      .filter(({ file, anchor }) => !existsSync(join(root, file)) || (anchor && !anchorsOf(file).includes(anchor)))
      .map((link) => ({ page, ...link })),
  );
  expect(dead).toEqual([]);
});

it('links lead from the README to every page', () => {
  const reached = new Set(['README.md']);
  for (const page of reached) {
    for (const { file } of linksOf(page)) if (file.endsWith('.md')) reached.add(file);
  }
  expect([...reached].sort()).toEqual(pages().sort());
});

it('the README has at most 700 words', () => {
  expect(readFileSync(join(root, 'README.md'), 'utf8').match(/\S+/g)?.length).toBeLessThanOrEqual(700);
});
