// A power loss may keep any part of a file that is not synced.
import { writeFileSync } from 'node:fs';
import { file, serveChat } from './service.mjs';

serveChat((text) => writeFileSync(file, text));
