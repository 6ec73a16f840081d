/**
 * Ties a schema to the type that it reads. The type cannot be inferred from the schema, because the published
 * declarations must not depend on zod, and `run` and `explain` lie below the schemas.
 */
import type { z } from 'zod';

/**
 * One schema for each field of `Value`, as in `z.object({ … } satisfies FieldsOf<Value>)`. A field that only one side
 * has is a compile error, even an optional one, which parsing would otherwise drop silently.
 */
export type FieldsOf<Value> = { readonly [Key in keyof Required<Value>]: z.ZodType<Value[Key]> };
