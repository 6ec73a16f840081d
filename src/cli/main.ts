#!/usr/bin/env node
/** The executable. Checks the version of Node before it loads code that older versions cannot parse. */

// Loading protocols needs `require()` of ES modules.
if (!process.features.require_module) {
  process.stderr.write(`tutti needs Node 20.19, 22.12 or newer; this is Node ${process.versions.node}.\n`);
  process.exitCode = 2;
} else {
  // The compile cache (Node 22.8 and later) saves a seventh of a short run's time, but makes code coverage inexact.
  const loader: object & { enableCompileCache?(): void } = await import('node:module');
  if (!process.env.NODE_V8_COVERAGE) loader.enableCompileCache?.();
  const { main } = await import('./commands.ts');
  process.exitCode = await main(process.argv.slice(2));
  // An interrupt ends a run without its cleanup, so a thread of a program may still keep the process alive.
  if (process.exitCode === 130) process.stdout.write('', () => process.exit());
}
