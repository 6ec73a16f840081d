// The old file stays until the new one is complete.
import { closeSync, fsyncSync, openSync, renameSync, writeFileSync } from 'node:fs';
import { file, serveChat } from './service.mjs';

serveChat((text) => {
  writeFileSync('messages.new', text, { flush: true });
  renameSync('messages.new', file);
  // Without this, a power loss may bring the old file back.
  const folder = openSync('.');
  fsyncSync(folder);
  closeSync(folder);
});
