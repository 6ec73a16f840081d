/**
 * Stack traces as the program sees them. Frames of tutti are left out, because their real paths in printed errors would
 * make runs differ between machines. Positions in TypeScript refer to the source.
 */
import { isTypeScript } from '../modules/typescript.ts';
import { binding, internal, simulator } from '../system.ts';

const isTypeScriptFrame = (frame: NodeJS.CallSite): boolean => isTypeScript(frame.getFileName() ?? '');

/** The names of Node's own functions vary between runs: any V8 flag invalidates the code cache, which changes them. */
const withoutNodeNames = (stack: string): string => stack.replace(/^( +at ).* \((node:\S+)\)$/gm, '$1$2');

export function installStacks(): void {
  const { prepareStackTraceCallback } = internal('internal/errors');
  // All code of the thread is one bundle.
  const ownFolder = import.meta.dirname;
  binding('errors').setPrepareStackTraceCallback((global: object, error: Error, frames: NodeJS.CallSite[]) => {
    const visible = frames.filter((frame) => !frame.getFileName()?.startsWith(ownFolder));
    const stack = prepareStackTraceCallback(global, error, visible);
    if (typeof stack !== 'string') return stack;
    return withoutNodeNames(visible.some(isTypeScriptFrame) ? simulator.modules.applySourceMaps(stack) : stack);
  });
}
