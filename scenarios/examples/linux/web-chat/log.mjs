// A durable log of JSON records. A disk error ends the process, and the supervisor restarts it.
import { appendFileSync, fsyncSync, openSync, readFileSync, renameSync, writeFileSync } from 'node:fs';

/** Writes the log again: a power loss may have torn its last line, and a failed sync may have left it in memory. */
export function recover() {
  const [lines] = readFileSync('log', { encoding: 'utf8', flag: 'a+' }).match(/^(\{[^\0\n]*\}\n)*/);
  writeFileSync('log.new', lines, { flush: true });
  renameSync('log.new', 'log');
  fsyncSync(openSync('.', 'r'));
  return lines.split('\n').flatMap((line) => (line ? JSON.parse(line) : []));
}

export function append(record) {
  appendFileSync('log', `${JSON.stringify(record)}\n`, { flush: true });
}
