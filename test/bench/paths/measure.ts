/** Runs an invocation with the build of one checkout, in a temporary project. */
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join, resolve } from 'node:path';
import { runMeasured } from '../perf.ts';
import type { Files } from './inputs.ts';
import type { Invocation } from './path.ts';

export type Result =
  | { readonly kind: 'finished'; readonly seconds: number; readonly megabytes: number }
  /** The command or its setup has exceeded the limit, which `seconds` repeats. */
  | { readonly kind: 'stopped'; readonly seconds: number }
  | { readonly kind: 'error'; readonly reason: string };

export interface Limits {
  readonly maxSeconds: number;
  readonly signal: AbortSignal;
}

/** Each Node process appends its peak resident memory, in KiB, to a file. */
const memoryHook = `
  const report = () => require('node:fs').appendFileSync(process.env.PEAKS_FILE, process.resourceUsage().maxRSS + '\\n');
  if (require('node:worker_threads').isMainThread) process.on('exit', report);`;

/** A setup is no part of the row, so it may take longer. */
const setupFactor = 3;

export class Runner {
  readonly #checkout: string;
  readonly #limits: Limits;
  readonly #folder = mkdtempSync(join(tmpdir(), 'tutti-paths-'));
  /** The project after each setup, or the reason why there is none. */
  readonly #setups = new Map<string, string | Result>();

  constructor(checkout: string, limits: Limits) {
    this.#checkout = resolve(checkout);
    this.#limits = limits;
    writeFileSync(join(this.#folder, 'memory.cjs'), memoryHook);
  }

  async measure(invocation: Invocation, expectedCode: number): Promise<Result> {
    const original = await this.#setUp(invocation);
    if (typeof original !== 'string') return original;
    const project = mkdtempSync(join(this.#folder, 'project-'));
    cpSync(original, project, { recursive: true });
    writeFiles(project, invocation.edits ?? {});
    const { maxSeconds } = this.#limits;
    const { exitCode, seconds, output, peaksKiB } = await this.#run(invocation.command, project, maxSeconds);
    rmSync(project, { recursive: true });
    if (exitCode === undefined) return { kind: 'stopped', seconds: maxSeconds };
    // Node exits with 1 after an uncaught error, as tutti does after a finding.
    const hasCrashed = /^Node\.js v\d/m.test(output);
    if (exitCode !== expectedCode || hasCrashed)
      return { kind: 'error', reason: `exit code ${exitCode}, expected ${expectedCode}:\n${tailOf(output)}` };
    return { kind: 'finished', seconds, megabytes: (Math.max(...peaksKiB) * 1024) / 1e6 };
  }

  close(): void {
    rmSync(this.#folder, { recursive: true });
  }

  async #setUp({ files, setup }: Invocation): Promise<string | Result> {
    const key = JSON.stringify([files, setup]);
    const known = this.#setups.get(key);
    if (known !== undefined) return known;
    const project = mkdtempSync(join(this.#folder, 'original-'));
    writeFiles(project, files);
    mkdirSync(join(project, 'node_modules'));
    symlinkSync(this.#checkout, join(project, 'node_modules/tutti'));
    for (const name of ['vitest', 'fast-check'])
      symlinkSync(join(this.#checkout, 'node_modules', name), join(project, 'node_modules', name));
    const { maxSeconds } = this.#limits;
    const ended = setup === undefined ? undefined : await this.#run(setup, project, setupFactor * maxSeconds);
    const isStopped = ended !== undefined && ended.exitCode === undefined;
    const result: string | Result = isStopped ? { kind: 'stopped', seconds: maxSeconds } : project;
    this.#setups.set(key, result);
    return result;
  }

  async #run(command: string, cwd: string, maxSeconds: number) {
    const peaksFile = join(this.#folder, 'peaks.txt');
    writeFileSync(peaksFile, '');
    const env = {
      NODE_OPTIONS: `--require ${JSON.stringify(join(this.#folder, 'memory.cjs'))}`,
      PEAKS_FILE: peaksFile,
      PATH: `${dirname(process.execPath)}${delimiter}${process.env.PATH}`,
    };
    const script = `tutti() { node node_modules/tutti/dist/cli/main.js "$@"; }\n${command}`;
    const ended = await runMeasured(['sh', '-c', script], { signal: this.#limits.signal, maxSeconds, cwd, env });
    return { ...ended, peaksKiB: readFileSync(peaksFile, 'utf8').split('\n').map(Number) };
  }
}

function writeFiles(project: string, files: Files): void {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(project, name)), { recursive: true });
    writeFileSync(join(project, name), text);
  }
}

function tailOf(output: string): string {
  return output.trimEnd().split('\n').slice(-12).join('\n');
}
