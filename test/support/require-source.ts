/**
 * A setup file for tests without a build. The loader of protocol files calls `require('tutti')`, which would look in
 * `dist`, and which the aliases of vitest do not reach.
 */
import { Module } from 'node:module';
import { expect, vi } from 'vitest';
import * as tutti from '../../src/index.ts';

const { require } = Module.prototype;

function requireSource(this: Module, name: string): unknown {
  return name === 'tutti' ? tutti : require.call(this, name);
}

// A setup file runs again for each test file.
if (require.name !== requireSource.name) Module.prototype.require = requireSource;

// Modules that are already loaded cannot be mocked.
if (expect.getState().testPath?.endsWith('.isolated.test.ts')) vi.resetModules();
