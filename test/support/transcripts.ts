/**
 * Transcripts: documents that show what the command prints. Commands are indented by four spaces (`$ tutti …`,
 * continued by `> `). Below each is its output, both streams, and `[code]` if the exit code is not 0. A line `…`
 * stands for any number of lines. Each document runs in its own folder, and a plain `cd` lasts. A block that begins
 * with its name (`# my.yaml`, `// my.mjs`) becomes a file there, and a diff block changes the file that each of its
 * hunks names (`@@ server.mjs @@`). In an `sh` block, each `npx tutti` runs and must exit with 0, or as its comment
 * says (`exits with 1`). Everything else is prose, also a `bash` block.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join, resolve } from 'node:path';
import { describe, it } from 'vitest';
import { fixedToday } from './command.ts';
import { temporaryFolder } from './temporary-folder.ts';

const indent = '    ';

/** A command with its output. Blank lines belong to the output if more of it follows. */
const commandPattern = /^(?<typed> {4}\$ .*\n(?: {4}> .*\n)*)(?<shown>(?:\n*(?! {4}\$ ) {4}.*\n)*)/;
const fencePattern = /^```(?<language>.*)\n(?<content>(?:.*\n)*?)```$/;
const blockPattern = new RegExp(`${fencePattern.source}|${commandPattern.source}`, 'gm');

/** Fills the folder in which a document begins. Returns further variables for its commands. */
type Setup = (work: string) => Readonly<Record<string, string>>;

export const withShippedScenarios: Setup = (work) => {
  cpSync('scenarios', join(work, 'scenarios'), { recursive: true });
  return {};
};

/** A project that has installed tutti and the packages of the examples. */
export const asUserProject: Setup = (work) => {
  mkdirSync(join(work, 'node_modules/tutti'), { recursive: true });
  for (const part of ['dist', 'scenarios', 'package.json'])
    symlinkSync(resolve(part), join(work, 'node_modules/tutti', part));
  symlinkSync(resolve('node_modules'), join(work, '../node_modules'));
  return {};
};

/** Declares one test for each document. */
export function describeTranscripts(paths: readonly string[], setup: Setup): void {
  describe.concurrent('the document', () => {
    it.for(paths)(
      '%s shows what its commands print (UPDATE_TRANSCRIPTS=1 records it)',
      { timeout: 900_000 },
      async (path, { expect, onTestFinished }) => {
        expect(existsSync('dist/cli/main.js'), 'transcripts run the build: npm run build').toBe(true);
        const recorded = readFileSync(path, 'utf8');
        const actual = await rendered(recorded, temporaryFolder({}, onTestFinished), setup);
        if (process.env.UPDATE_TRANSCRIPTS === '1') writeFileSync(path, actual);
        else expect(actual).toBe(recorded);
      },
    );
  });
}

export function filesIn(folder: string, ending: string): string[] {
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith(ending))
    .map((name) => `${folder}/${name.replaceAll('\\', '/')}`)
    .sort();
}

/** The document with the output that its commands give in this folder, which is empty at first. */
async function rendered(document: string, folder: string, setup: Setup): Promise<string> {
  let work = join(folder, 'work');
  const bin = join(folder, 'bin');
  mkdirSync(work);
  mkdirSync(bin);
  symlinkSync(resolve('dist/cli/main.js'), join(bin, 'tutti'));
  const { PATH = '', HOME = '' } = process.env;
  const env = { PATH: `${bin}${delimiter}${PATH}`, HOME, NO_COLOR: '1', LC_ALL: 'C', ...setup(work) };
  const outputs: string[] = [];
  for (const { 0: block, groups } of document.matchAll(blockPattern)) {
    const { language, content = '', typed, shown = '' } = groups!;
    applyEdits(block, work);
    if (language === 'sh') await runEach(content.match(/^npx tutti .*/gm) ?? [], work, env);
    if (typed === undefined) continue;
    const command = typed.replace(/^ {4}[$>] /gm, '').trimEnd();
    const output = await outcomeOf(command, work, env);
    work = join(work, /^cd (\S+)$/.exec(command)?.[1] ?? '.');
    outputs.push(typed + (isExcerpt(shown, output) ? shown : output));
  }
  return document.replace(blockPattern, (block) => (block.startsWith('```') ? block : outputs.shift()!));
}

function isExcerpt(shown: string, output: string): boolean {
  const parts = shown.split(`${indent}…\n`).map(RegExp.escape);
  return parts.length > 1 && new RegExp(`^${parts.join('(?:.*\\n)*?')}$`).test(output);
}

/** Writes the files and applies the diffs of a part of a document. */
export function applyEdits(text: string, folder: string): void {
  for (const { groups } of text.matchAll(blockPattern)) {
    const { language, content = '' } = groups!;
    const file = /^(?:#|\/\/) (\S+\.\w+)\n/.exec(content)?.[1];
    if (file !== undefined) {
      mkdirSync(dirname(join(folder, file)), { recursive: true });
      writeFileSync(join(folder, file), content);
    }
    if (language === 'diff') applyDiff(content, folder);
  }
}

function applyDiff(diff: string, folder: string): void {
  for (const [, name = '', hunk = ''] of diff.matchAll(/^@@ (\S+) @@\n((?:(?!@@).*\n)*)/gm)) {
    const before = hunk.replace(/^\+.*\n/gm, '').replace(/^[ -]/gm, '');
    const after = hunk.replace(/^-.*\n/gm, '').replace(/^[ +]/gm, '');
    const parts = readFileSync(join(folder, name), 'utf8').split(before);
    if (parts.length !== 2) throw new Error(`${name} must have these lines exactly once:\n${before}`);
    writeFileSync(join(folder, name), parts.join(after));
  }
}

async function runEach(commands: readonly string[], work: string, env: NodeJS.ProcessEnv): Promise<void> {
  for (const command of commands) {
    const output = await outcomeOf(command, work, env);
    const expected = /#.*exits with (\d+)/.exec(command)?.[1] ?? '0';
    const actual = /\[(\w+)]\n$/.exec(output)?.[1] ?? '0';
    if (actual !== expected) throw new Error(`expected exit code ${expected}: ${command}\n${output}`);
  }
}

async function outcomeOf(command: string, work: string, env: NodeJS.ProcessEnv): Promise<string> {
  const shell = spawn('sh', ['-c', `exec 2>&1; ${command.replace(/npx (--package \S+ )?tutti/g, 'tutti')}`], {
    cwd: work,
    env: { ...env, ...(command.includes('tutti init') && fixedToday) },
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  let output = '';
  shell.stdout.setEncoding('utf8').on('data', (text: string) => {
    output += text;
  });
  const [status] = (await once(shell, 'close')) as [number | null];
  const code = status === 0 ? '' : `[${status}]\n`;
  // Where tutti itself lies is a matter of the machine, too.
  const printed = withoutWallTime(output).replaceAll(`${resolve('.')}/`, '');
  return `${printed}${code}`.replace(/^(?=.)/gm, indent);
}

/** Wall time is the one thing that differs from one execution to the next. */
function withoutWallTime(text: string): string {
  return text
    .replace(/^progress: .*\n/gm, '')
    .replace(/^([✓✗?] .*) \([\d.,]+[mu]?s\)$/gm, '$1')
    .replace(/^.* took \S+ of wall time: .*\n( {10,}\S.*\n)*/gm, '')
    .replace(/^( *speed +)\S.*$/gm, '$1TIME')
    .replace(/"(wallMs|workers|runsPerS|eventsPerS)": [\d.]+/g, '"$1": TIME');
}
