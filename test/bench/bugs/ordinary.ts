/**
 * Mistakes in two ordinary applications. Each variant differs from `ok` in one place, so any finding that `ok` lacks
 * counts.
 */

import type { Bug } from './catalogue.ts';

const variantsPerApplication = 7;

function bugsOf(application: string, programs: readonly string[]): Bug[] {
  const select = (variant: string) => programs.map((program) => `programs.${program}.env.VARIANT=${variant}`);
  return Array.from({ length: variantsPerApplication }, (_, index) => {
    const name = `${application}-${index + 1}`;
    return { name, folder: `ordinary-${application}`, buggy: select(name), fixed: select('ok') };
  });
}

export const ordinary: readonly Bug[] = [
  ...bugsOf('chat', ['server', 'client']),
  ...bugsOf('queue', ['scheduler', 'producer', 'worker']),
];
