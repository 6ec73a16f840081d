/** A setup file for `npm run coverage`. vitest kills its processes, so they cannot wait for their exit to save. */
import { takeCoverage } from 'node:v8';
import { afterAll } from 'vitest';

afterAll(() => takeCoverage());
