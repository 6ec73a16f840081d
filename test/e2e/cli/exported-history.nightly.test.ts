/** A run and its exported history get the same findings about messages. The test of the mutants checks their runs. */

import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { caseOfSeed } from '../../../src/search/load/generated.ts';
import { prepare } from '../../../src/search/load/prepare.ts';
import { expectSameFindings } from '../../support/exported-history.ts';
import { inRotation } from '../../support/rotation.ts';
import { portableFiles, shipped } from '../../support/shipped.ts';

/** All programs report through the same adapter, so a few of them stand for the others. */
const ofPrograms = ['http-chat', 'http-chat-with-history', 'deploy-loses'];

const scenarios = [...portableFiles].filter(([name]) => {
  const { programs, large, topology } = shipped(name);
  return programs === undefined ? large !== true && topology.clients <= 50 : ofPrograms.includes(name);
});

scenarios.push(['socketio-repeats', 'test/support/fixtures/chats/socketio-repeats.yaml']);

it.each(inRotation(6, scenarios))('%s', (_name, file) => {
  const prepared = prepare({ file, text: readFileSync(file, 'utf8') });
  if ('errors' in prepared) expect.fail('the scenario is invalid');
  expectSameFindings({ system: prepared, case: caseOfSeed(prepared, prepared.scenario.seed) });
});
