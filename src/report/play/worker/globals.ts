/** The engine and protocols may use Node's `Buffer`. Import this file before them. */
import { Buffer } from 'buffer/index.js';

Object.assign(globalThis, { Buffer });
