/** Reads the `package.json` of a user's project. */
import { join } from 'node:path';
import { type ParseError, parse } from 'jsonc-parser';
import { z } from 'zod';
import { kindOfPath, readText } from './read.ts';

/** Treats a malformed value as missing. The tool that owns the file reports it better than tutti could. */
export const lenient = <Schema extends z.ZodType>(schema: Schema) => schema.optional().catch(undefined);

const texts = lenient(z.record(z.string(), z.string()));
const withNode = lenient(z.object({ node: z.string() }));
const runtime = z.object({ name: z.string(), version: lenient(z.string()) });
const manifestSchema = z.object({
  name: lenient(z.string().min(1)),
  main: lenient(z.string()),
  scripts: texts,
  dependencies: texts,
  devDependencies: texts,
  workspaces: z.unknown().optional(),
  volta: withNode,
  engines: withNode,
  devEngines: lenient(z.object({ runtime: z.union([runtime, z.array(runtime)]) })),
});

/** Undefined if the folder has no `package.json`, or if that is not a JSON object. @throws FileError */
export function manifestIn(folder: string): z.infer<typeof manifestSchema> | undefined {
  return jsonIn(join(folder, 'package.json'), manifestSchema);
}

/** Undefined if the file is missing, is not JSON, or does not fit the schema. @throws FileError */
export function jsonIn<Value>(path: string, schema: z.ZodType<Value>): Value | undefined {
  if (kindOfPath(path) !== 'file') return undefined;
  try {
    const errors: ParseError[] = [];
    // npm allows a byte order mark, which `trim` removes. Bun also allows comments and trailing commas.
    const data: unknown = parse(readText(path).trim(), errors, { allowTrailingComma: true });
    return errors.length === 0 ? schema.safeParse(data).data : undefined;
  } catch (error) {
    // Deep nesting overflows the parser's stack.
    if (error instanceof RangeError) return undefined;
    throw error;
  }
}
