/**
 * Translates the frames of Node programs to lines of the project, for one execution. A frame gets no line if the
 * translation is in doubt, as in a bundle without a source map, or with a map that is older than its source.
 */
import { existsSync, realpathSync, statSync } from 'node:fs';
import { SourceMap, type SourceMapPayload } from 'node:module';
import { dirname, join, relative, resolve } from 'node:path';
import { ancestorsOf, contains, withForwardSlashes } from '../../../base/files/folders.ts';
import { calleeAt, isCodeFile, linesOfCode, readIfPossible } from '../../../base/files/source-text.ts';
import type { HostCall, SourceFinder, SourceLine } from '../../../simulator/index.ts';
import { type FrameOwner, libraryOf } from './calls.ts';

/** A position in the code that runs. Line and column count from 1. */
export interface RunningPosition {
  /** The real folder of the project. No file outside it is read. */
  readonly root: string;
  readonly path: string;
  readonly line: number;
  readonly column: number;
}

/** TypeScript that tutti has compiled. */
export interface CompiledFile {
  readonly source: string;
  readonly map: SourceMap;
}

interface ProjectFile {
  readonly text: string;
  readonly lines: readonly string[];
  readonly changedMs: number;
}

/** The runtimes of webpack, esbuild and rolldown, the comments that name bundled files, and minified code. */
const signsOfBundle = /__webpack_require__|__commonJS|^\/\/(?:#region)? \S*node_modules\/|^.{1000}/m;

/** A middleware returns control to its framework with `next()`. The writes that follow are not its own. */
const callsNext = /\bnext(?:\.handle)?\(/;

/** A checkout or a copy writes a source and its compiled file in any order. */
const copyMs = 2_000;

export class ProgramSources implements SourceFinder {
  /** The line for the system calls that the running process makes now. */
  current: SourceLine | undefined;
  readonly #files = new Map<string, ProjectFile | undefined>();
  readonly #maps = new Map<string, SourceMap | 'unneeded' | 'missing'>();

  /** A segment may carry the bytes of several writes, so it has no line. */
  lineOfCall(call: HostCall): SourceLine | undefined {
    return call === 'socket' || call === 'disk' ? this.current : undefined;
  }

  textOf(file: string): string | undefined {
    return this.#files.get(resolve(file))?.text;
  }

  ownerOf(position: RunningPosition, compiled: CompiledFile | undefined): FrameOwner {
    const { root, path, line, column } = position;
    const file = this.#read(root, path);
    if (file === undefined) return undefined;
    if (compiled !== undefined) {
      const original = compiled.source === file.text ? originalOf(compiled.map, position) : undefined;
      return original && lineIn(path, file, original.line);
    }
    const map = this.#maps.getOrInsertComputed(path, () => mapOf(root, path, file.text));
    const callee = calleeAt(file.lines[line - 1] ?? '', column);
    if (map === 'missing') return undefined;
    if (map === 'unneeded') return callee === undefined ? undefined : lineIn(path, file, line);
    return this.#mappedOwner(position, map, file, callee);
  }

  #mappedOwner(position: RunningPosition, map: SourceMap, generated: ProjectFile, callee?: string): FrameOwner {
    const original = originalOf(map, position);
    if (original === undefined) return undefined;
    if (original.name.includes('node_modules/')) return { library: libraryOf(original.name) };
    const { sourceRoot, sources, sourcesContent } = map.payload;
    const path = pathOfSource(join(sourceRoot ?? '', original.name), position.path);
    const file = this.#read(position.root, path);
    if (file === undefined || callee === undefined) return undefined;
    const content = sourcesContent?.[sources.indexOf(original.name)];
    const isCurrent = content ? content === file.text : file.changedMs <= generated.changedMs + copyMs;
    return isCurrent && file.lines[original.line - 1]?.includes(callee) ? lineIn(path, file, original.line) : undefined;
  }

  #read(root: string, path: string): ProjectFile | undefined {
    return this.#files.getOrInsertComputed(path, () => {
      const text = isInProject(root, path) && isCodeFile(realpathSync(path)) ? readIfPossible(path) : undefined;
      return text === undefined ? undefined : { text, lines: linesOfCode(text), changedMs: statSync(path).mtimeMs };
    });
  }
}

function isInProject(root: string, path: string): boolean {
  return existsSync(path) && contains(root, realpathSync(path));
}

function lineIn(path: string, { lines }: ProjectFile, line: number): SourceLine | undefined {
  return callsNext.test(lines[line - 1] ?? '') ? undefined : { file: withForwardSlashes(relative('.', path)), line };
}

/** Undefined for a line that the compiler has added, such as that of a helper. */
function originalOf(map: SourceMap, { line, column }: RunningPosition) {
  const entry = map.findEntry(line - 1, column - 1);
  const isMapped = 'originalLine' in entry && entry.generatedLine === line - 1;
  if (!isMapped || typeof entry.originalSource !== 'string') return undefined;
  return { name: entry.originalSource, line: entry.originalLine + 1 };
}

function mapOf(root: string, path: string, text: string): SourceMap | 'unneeded' | 'missing' {
  const url = [...text.matchAll(/^\/\/# sourceMappingURL=(\S+)/gm)].at(-1)?.[1];
  if (url === undefined) return signsOfBundle.test(text) ? 'missing' : 'unneeded';
  try {
    if (url.startsWith('data:')) return new SourceMap(JSON.parse(decodeDataUrl(url)));
    const mapPath = resolve(dirname(path), decodeURIComponent(url));
    if (!isInProject(root, mapPath)) return 'missing';
    const payload: SourceMapPayload = JSON.parse(readIfPossible(mapPath) ?? '');
    // The names in a map are relative to the map.
    const sourceRoot = resolve(dirname(mapPath), String(payload.sourceRoot ?? ''));
    return new SourceMap({ ...payload, sourceRoot });
  } catch {
    return 'missing';
  }
}

function decodeDataUrl(url: string): string {
  return Buffer.from(url.slice(url.indexOf(',') + 1), 'base64').toString();
}

/** webpack names a source `webpack://app/./src/main.ts`, relative to a folder above its output. */
function pathOfSource(name: string, generatedPath: string): string {
  const folder = dirname(generatedPath);
  const inPackage = /webpack:[\\/](?:[^\\/]*[\\/])?(?=src[\\/])(.*)/.exec(name)?.[1];
  if (inPackage === undefined) return resolve(folder, name);
  const candidates = ancestorsOf(folder).map((each) => join(each, inPackage));
  return candidates.find((each) => existsSync(each)) ?? name;
}
