/**
 * Stores the base's report in its checkout, so that the next change need not repeat the search. The inputs of that search
 * include secrets, so the file has only a salted password hash of them.
 */
import { randomBytes, scryptSync } from 'node:crypto';
import { basename, join, resolve } from 'node:path';
import { z } from 'zod';
import { FileError, unlessFileError } from '../../base/files/file-error.ts';
import { markOutputPath } from '../../base/files/output-marker.ts';
import { readFolder, readText } from '../../base/files/read.ts';
import { writeAtomically } from '../../base/files/write.ts';
import { toolVersion } from '../../base/installation/version.ts';
import { versionsOf } from '../../scenario/programs.ts';
import type { SharedOptions } from '../base-revision.ts';
import { buildIdsOf } from '../load/builds.ts';
import { envFileName } from '../load/credentials.ts';
import { changedEntries, changedFiles, entryFilesOf, fingerprintOf, hashOfFile } from '../load/fingerprint.ts';
import { type PreparedScenario, protocolFilesOf } from '../load/prepare.ts';
import type { BaseResults } from '../report.ts';
import { baseSchema } from '../report-schema.ts';

/** In the working directory of the base's process. The generated workflow names this folder too. */
const cacheFolder = '.tutti-cache';

const fileSchema = z.object({ salt: z.string(), key: z.string(), report: z.array(baseSchema) });

/** The cost that OWASP recommends for passwords. One guess takes 128 MiB, and some tenths of a second. */
const scryptCost = { N: 2 ** 17, r: 8, p: 1, maxmem: 2 ** 28 };

export class ReportCache {
  readonly #scenarios: readonly PreparedScenario[];
  /** Searches with other options, such as other shards, have their own files. */
  readonly #file: string;
  /** All inputs that are known before a run. The report lists the other files that its runs have read. */
  readonly #inputs: string;

  constructor(scenarios: readonly PreparedScenario[], options: SharedOptions) {
    this.#scenarios = scenarios;
    this.#file = join(cacheFolder, `${hashOf([options, scenarios.map(({ scenario }) => scenario.name)])}.json`);
    this.#inputs = JSON.stringify([toolVersion, scenarios.map(inputsOf)]);
  }

  /** Returns undefined if the report is missing, damaged or stale. */
  read(): readonly BaseResults[] | undefined {
    try {
      const { salt, key, report } = fileSchema.parse(JSON.parse(readText(this.#file)));
      return this.#hasSameFiles(report) && key === this.#keyOf(salt)
        ? report.map((each) => ({ ...each, isCached: true }))
        : undefined;
    } catch (error) {
      if (error instanceof FileError || error instanceof SyntaxError || error instanceof z.ZodError) return undefined;
      throw error;
    }
  }

  write(results: readonly BaseResults[]): void {
    const salt = randomBytes(16).toString('hex');
    // That hash is a fast one, and the scenario may have values from `.env`. The search computes it again.
    const report = results.map((each) => ({ ...each, scenarioHash: null }));
    markOutputPath(this.#file, [resolve('.')]);
    unlessFileError(() => {
      writeAtomically(join(cacheFolder, '.gitignore'), ['*\n']);
      writeAtomically(this.#file, [JSON.stringify({ salt, key: this.#keyOf(salt), report })]);
    });
  }

  #keyOf(salt: string): string {
    return scryptSync(this.#inputs, salt, 16, scryptCost).toString('hex');
  }

  #hasSameFiles(report: readonly BaseResults[]): boolean {
    const mayRead = () => true;
    return this.#scenarios.every(({ folder = '.' }, index) => {
      const code = report[index]?.code;
      if (!code) return false;
      const changes = [...changedFiles(code.files, folder, mayRead), ...changedEntries(code.folders, folder, mayRead)];
      return changes.length === 0;
    });
  }
}

function inputsOf(prepared: PreparedScenario): readonly unknown[] {
  const { scenario, statedKeys, fingerprint, mutant, code } = prepared;
  // The search draws the values that the scenario does not state, so a stated default makes a difference.
  const ofScenario = [scenario, [...statedKeys].sort(), mutant];
  const ofCode = [fingerprint, buildIdsOf(prepared.binaries()), protocolFilesOf(prepared).map(hashOfFile)];
  const projects = (code.projects ?? []).map((root) => ({ root, names: namesBelow(root) }));
  const paths = projects.flatMap(({ root, names }) => names.map((name) => join(root, name)));
  return [ofScenario, ofCode, projects.map(({ names }) => names), secretsOf(prepared, paths)];
}

/** The report lists no secret file, even if a run has read it. So each one counts that a run could read. */
function secretsOf(
  { scenario, services, folder = '.' }: PreparedScenario,
  inProjects: readonly string[],
): readonly string[] {
  const programs = (scenario.programs ?? []).flatMap(versionsOf);
  const readable = [...inProjects, ...programs.flatMap((program) => entryFilesOf(program, folder))];
  const envFiles = readable.filter((path) => envFileName.test(basename(path)));
  const ofCompose = (services?.secretFiles ?? []).map((path) => resolve(folder, path));
  return [...[...envFiles, ...ofCompose].map(hashOfFile), ...(services?.secretTexts() ?? [])];
}

const unlistedFolders = ['.git', 'node_modules', cacheFolder];

/** A program may depend on a file that it never reads, by testing whether the file exists. */
function namesBelow(folder: string): readonly string[] {
  const entries = unlessFileError(() => readFolder(folder)) ?? [];
  return entries
    .filter(({ name }) => !unlistedFolders.includes(name))
    .flatMap((entry) => {
      const inside = entry.isDirectory() ? namesBelow(join(folder, entry.name)) : [];
      return [entry.name, ...inside.map((name) => `${entry.name}/${name}`)];
    })
    .sort();
}

function hashOf(value: unknown): string {
  return fingerprintOf([['', JSON.stringify(value)]]);
}
