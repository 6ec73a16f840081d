/** The real processor. No other file imports a file of one architecture. */
import { arm64 } from './arm64.ts';
import type { Processor } from './processor.ts';
import { x86_64 } from './x86-64.ts';

/** By `process.arch`. */
export const processors: Readonly<Partial<Record<string, Processor>>> = { x64: x86_64, arm64 };

/** On another architecture no Linux program runs, so any table will do. */
export const processor: Processor = processors[process.arch] ?? x86_64;
