#!/usr/bin/env node
/** The executable. Checks the version of Node before it loads code that older versions cannot run. */
import { nodeVersionError } from '../base/installation/version.ts';

if (nodeVersionError !== undefined) {
  process.stderr.write(`${nodeVersionError}\n`);
  process.exitCode = 2;
} else {
  // The compile cache saves a seventh of a short run's time, but makes code coverage inexact.
  if (!process.env.NODE_V8_COVERAGE) process.getBuiltinModule('node:module').enableCompileCache();
  const { main } = await import('./commands.ts');
  process.exitCode = await main(process.argv.slice(2));
  // An interrupt ends a run without its cleanup, so a thread of a program may still keep the process alive.
  // So may the timers of a real cluster's protocol.
  if (process.exitCode === 130 || process.argv[2] === 'cluster')
    process.stderr.write('', () => process.stdout.write('', () => process.exit()));
}
