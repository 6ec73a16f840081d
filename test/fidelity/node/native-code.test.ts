/** The ways in which Node loads native code, which would run outside the simulation. */
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { simulatedProgram } from '../../support/simulated-program.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

function violationsOf(source: string): readonly string[] {
  const { simulator, notes } = simulatedProgram(source);
  simulator.run();
  return notes.contractViolations.map(({ description }) => description);
}

it.each([
  ['crypto', `m.setEngine('/x.so')`],
  ['tls', `m.createSecureContext({ clientCertEngine: '/x.so' })`],
  ['tls', `m.createSecureContext({ privateKeyEngine: '/x.so', privateKeyIdentifier: 'key' })`],
  ['tls', `m.createSecureContext().context.setClientCertEngine('/x.so')`],
  ['sqlite', `new m.DatabaseSync.prototype.constructor(':memory:', { allowExtension: true }).loadExtension('/x.so')`],
  ['ffi', `m.dlopen('/x.so')`],
  ['worker_threads', `new m.Worker.prototype.constructor('', { eval: true })`],
  ['process', `m.binding('os').getUserInfo({})`],
  ['process', `m.binding('fs').legacyMainResolve('/')`],
  ['process', `m._linkedBinding('x')`],
  ['process', `m.binding('tty_wrap').TTY()`],
  ['process', `({ ...m.binding('tty_wrap'), ...m.binding('tty_wrap').__proto__ }).TTY()`],
])('refuses native code through %s: %s', (module, call) => {
  expect(violationsOf(`const m = require('node:${module}');\n${call};`)).toEqual([
    expect.stringContaining('cannot be simulated'),
  ]);
});

it('does not let OpenSSL open a key by its URL', () => {
  expect(violationsOf(`require('node:crypto').createPrivateKey(new URL('file:///key.pem'));\n`)).toEqual([
    expect.stringContaining('cannot be simulated'),
  ]);
});

it.each([
  `fs.symlinkSync('/app/other.so', (file = '/app/node_modules/bcrypt/x.node'))`,
  `fs.writeFileSync('/app/package.json', '{ "name": "bcrypt" }')`,
])('does not load a library under the name of an allowed package: %s', (disguise) => {
  const folder = temporaryFolder({
    'main.cjs': `const fs = require('node:fs');
      let file = '/app/other.so';
      ${disguise};
      process.dlopen({ exports: {} }, file);`,
    'node_modules/bcrypt/package.json': '{ "name": "bcrypt" }',
    'other.so': '',
  });
  expect(violationsOf(join(folder, 'main.cjs'))).toEqual([expect.stringContaining('may not load the native addon')]);
});
