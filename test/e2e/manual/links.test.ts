/** The relative links of the Markdown pages, in a clone and in the installed package. */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { filesIn } from '../../support/transcripts.ts';

const pages = ['README.md', ...['scenarios', 'src', '.github'].flatMap((folder) => filesIn(folder, '.md'))].filter(
  (page) => !page.includes('node_modules'),
);

function proseOf(page: string): string {
  return readFileSync(page, 'utf8').replace(/^```.*?^```$/gms, '');
}

/** The links that stay in the repository, as paths from its root. */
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

function deadLinks(from: readonly string[], exists: (path: string) => boolean) {
  return from.flatMap((page) =>
    linksOf(page)
      .filter(({ file, anchor }) => !exists(file) || (anchor && !anchorsOf(file).includes(anchor)))
      .map((link) => ({ page, ...link })),
  );
}

function packedFiles(): string[] {
  // npm runs `prepare` even with --ignore-scripts, and a build would replace dist under the other tests.
  const flags = ['--dry-run', '--json', '--silent', '--ignore-scripts', '--script-shell=true'];
  const output = execFileSync('npm', ['pack', ...flags], { encoding: 'utf8' });
  const [{ files }] = JSON.parse(output) as [{ files: { path: string }[] }];
  return files.map(({ path }) => path);
}

it('in a clone, every link leads to a file, and to a heading of that file', () => {
  expect(deadLinks(pages, existsSync)).toEqual([]);
});

it('in the package, every link leads to a file or folder of the package', () => {
  const files = packedFiles();
  const packedPages = files.filter((file) => file.endsWith('.md'));
  const isPacked = (path: string) => files.some((file) => file === path || file.startsWith(join(path, '/')));
  expect(packedPages).toContain('scenarios/manual/README.md');
  expect(deadLinks(packedPages, isPacked)).toEqual([]);
});

it('links lead to every page, from the README or from the guide for contributors', () => {
  const reached = new Set(['README.md', '.github/CONTRIBUTING.md']);
  for (const page of reached) {
    for (const { file } of linksOf(page)) if (file.endsWith('.md')) reached.add(file);
  }
  expect(pages.filter((page) => !reached.has(page))).toEqual([]);
});
