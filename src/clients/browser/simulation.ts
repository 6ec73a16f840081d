/** The requests and reports that only a page has. They use the connection of `tutti/user`. */
import { stripVTControlCharacters } from 'node:util';
import { simulation } from '../user/index.ts';

export function report(event: { readonly type: string } & Readonly<Record<string, unknown>>): void {
  simulation()?.report(event);
}

export function listen(kind: string, listener: (request: never) => unknown): void {
  simulation()?.subscribe(kind, listener);
  report({ type: 'listens', kind });
}

export function reasonOf(error: unknown): string {
  return stripVTControlCharacters(error instanceof Error ? error.message : String(error));
}

export function reportFailure(callback: string, error: unknown): void {
  const reason = reasonOf(error);
  const stack = error instanceof Error ? error.stack : undefined;
  if (error instanceof ReferenceError) simulation()?.misused(`has a bug in \`${callback}\`: ${reason}`, stack);
  console.log(`${callback} failed: ${reason}`);
  report({ type: 'failed', step: callback, reason, stack });
}
