/** The page forbids `eval`, which zod tries when it builds its first schema. Import this file before any schema. */
import { config } from 'zod';

config({ jitless: true });
