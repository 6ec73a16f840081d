/** A row shows a message by its id. For an altered message, these remarks say which text each write has. */
import type { Message } from '../../contract/index.ts';
import { hasText } from '../../run/mentions.ts';
import { connectionsOf } from '../graph/connections.ts';
import type { Line } from '../rows/lines.ts';
import type { Transfer } from '../trace/transfers.ts';
import { type Paths, stepsIn } from './paths.ts';
import type { Scope } from './scope.ts';

export function alterationLines({ graph, finding, path }: Scope, paths: Paths): readonly Line[] {
  const steps = finding.kind === 'altered' ? stepsIn(paths) : [];
  const delivery = path?.deliveries.findLast(({ index }) => index === steps.at(-1)?.index);
  if (path === undefined || delivery === undefined) return [];
  // A long message takes several writes, and only the first has its id.
  const has = ({ from, index, connection }: Transfer, { bytes }: Message) => {
    const all = connectionsOf(graph).get(connection)?.writes ?? [];
    const writes = all.filter((write) => write.from === from && write.index >= index && write.index < delivery.index);
    return hasText(
      Buffer.concat(writes.flatMap(({ content }) => (content instanceof Uint8Array ? content : []))),
      bytes,
    );
  };
  // One text may be the start of the other, so the longer one is tried first.
  const texts = [
    { message: path.message, remark: 'with the original text' },
    { message: delivery.message, remark: 'with the altered text' },
  ].sort((one, other) => other.message.bytes.length - one.message.bytes.length);
  const ofWrites = steps.flatMap(({ kind, index, hop }) => {
    return kind === 'write' && hop ? { index, remark: texts.find(({ message }) => has(hop, message))?.remark } : [];
  });
  return [...ofWrites, { index: delivery.index, remark: 'with the altered text' }];
}
