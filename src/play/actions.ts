/** The user's actions as data. A link may come from a stranger, so the schema bounds each value. */
import { z } from 'zod';
import { decisionSchema } from '../failures/decision-schema.ts';

export const maxActions = 200;
export const maxTextLength = 200;

const name = z.string().max(1_000);
const timeUs = z.int().nonnegative();

const editSchema = z.discriminatedUnion('kind', [
  z.strictObject({
    kind: z.literal('send'),
    atUs: timeUs,
    node: name,
    room: name,
    text: z.string().max(maxTextLength),
  }),
  // The fault lasts until the heal. `after` names an event, which then replaces the time.
  z.strictObject({
    kind: z.enum(['crash', 'power-loss', 'partition']),
    atUs: timeUs,
    nodes: z.array(name).min(1).max(100),
    after: name.optional(),
  }),
  // Drops or delays a packet, or ends a fault early.
  z.strictObject({ kind: z.literal('decide'), decision: decisionSchema, value: timeUs }),
  // `id` is that of a `FaultSwitch`.
  z.strictObject({ kind: z.literal('switch'), id: name, isOn: z.boolean() }),
]);

const actionSchema = z.strictObject({
  label: name,
  /** For each run of the setup. */
  edits: z.array(z.array(editSchema).max(100)).max(2),
});

export type Edit = z.infer<typeof editSchema>;
export type Action = z.infer<typeof actionSchema>;

const linkSchema = z.strictObject({ setup: name, actions: z.array(actionSchema).max(maxActions) });

export type Link = z.infer<typeof linkSchema>;

export function fragmentOf(link: Link): string {
  return `#${encodeURIComponent(JSON.stringify(link))}`;
}

/** Undefined if the fragment is damaged. */
export function readFragment(fragment: string): Link | undefined {
  try {
    return linkSchema.parse(JSON.parse(decodeURIComponent(fragment.slice(1))));
  } catch {
    return undefined;
  }
}
