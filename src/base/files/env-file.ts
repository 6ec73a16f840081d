/**
 * The one parser of `.env` files. The parser of `node:util` keeps a byte order mark, and misreads `NAME: VALUE`,
 * which Compose and dotenv accept.
 */
import { parse } from 'dotenv';

/** Returns the variables as an application loads them. A reference such as `${NAME}` stays as it is. */
export function parseEnvFile(text: string): Readonly<Record<string, string>> {
  return parse(text);
}
