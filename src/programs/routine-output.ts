/** Recognizes the output of a healthy program, which explains no failure. */

/** Postgres reports the progress of each checkpoint and recovery. */
const progressLine = /\bLOG: +(checkpoint|redo|database system is ready)/;

/** Postgres and Redis print this line after their recovery. */
const readyLine = /\bready to accept connections/i;

/** Chromium reports each request that fails during a fault. */
const failedRequestLine = /^console error: .*\bnet::ERR_/;

export function isRoutineOutput(line: string): boolean {
  return progressLine.test(line) || failedRequestLine.test(line);
}

/** Equal for lines that differ only in times and process ids. */
export function templateOf(line: string): string {
  return line.replace(/\d+/g, '#');
}

/** Leaves out a finished recovery, routine lines, and repetitions of the lines of the first start. */
export function withoutRoutine(lines: readonly string[], startupLines: readonly string[]): readonly string[] {
  const known = new Set(startupLines.map(templateOf));
  return lines
    .slice(lines.findLastIndex((line) => readyLine.test(line)) + 1)
    .filter((line) => !isRoutineOutput(line) && !known.has(templateOf(line)));
}
