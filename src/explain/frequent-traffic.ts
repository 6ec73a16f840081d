/** Describes the most frequent traffic in a run that hit its timeout or its event limit. */

import { shorten } from '../base/cut.ts';
import { groupBy, lastOf } from '../base/lists.ts';
import { masked } from '../base/secrets.ts';
import type { SampledPacket, TrafficSample } from '../run/counters/traffic-sampler.ts';
import { toLine } from '../wire/decoder.ts';
import { shapeOf } from './trace/contrast.ts';
import { Inflater } from './trace/plain/inflater.ts';
import { decodeStream } from './trace/plain/plain-writes.ts';
import { Conversation } from './trace/traffic/conversation.ts';

/** Two lines, because a request and its response are equally frequent and both should be shown. */
const maxLines = 2;
const maxNames = 2;
const maxCharacters = 60;

/** Traffic with fewer samples than this is not reported, because its estimated rate would be unreliable. */
const minSamples = 20;

export function frequentTrafficLines({
  packets,
  weight,
  virtualUs,
  hasFaults,
  nodeNames,
  secrets,
}: TrafficSample): string[] {
  const namesOf = (nodes: readonly number[]) => {
    const names = [...new Set(nodes)].sort((one, other) => one - other).map((id) => nodeNames[id]);
    return `${names.slice(0, maxNames).join(', ')}${names.length > maxNames ? ' and others' : ''}`;
  };
  const halfUs = Math.max(1, virtualUs / 2);
  const rateOf = (samples: number) => Number(((samples * weight * 1_000_000) / halfUs).toPrecision(2));
  return groupBy(packets, (packet) => shapeOf(textOf(packet)))
    .filter((group) => group.length >= minSamples)
    .sort((one, other) => other.length - one.length)
    .slice(0, maxLines)
    .map((group) => {
      const route = `from ${namesOf(group.map(({ from }) => from))} to ${namesOf(group.map(({ to }) => to))}`;
      const earlyCount = group.filter(({ atUs }) => atUs < halfUs).length;
      const early = `about ${rateOf(earlyCount)} a second in the first half of the run`;
      const late = `then ${rateOf(group.length - earlyCount)}${hasFaults ? '' : ', without a fault'}`;
      // Mask secrets again after decoding, because a decoder also shows the start of a WebSocket frame that was cut.
      return `most frequent traffic: \`${masked(secrets, textOf(maskedPacket(lastOf(group), secrets)))}\` ${route}, ${early}, ${late}`;
    });
}

function maskedPacket(packet: SampledPacket, secrets: TrafficSample['secrets']): SampledPacket {
  const { content } = packet;
  if (typeof content === 'string') return packet;
  return { ...packet, content: decodeStream(Buffer.from(content), [content.length], new Inflater(), secrets).bytes };
}

function textOf({ from, to, content, opening }: SampledPacket): string {
  if (typeof content === 'string') return shorten(content, maxCharacters);
  const conversation = opening === undefined ? new Conversation() : Conversation.after(opening, from, to);
  const [first] = conversation.add(from, () => content)();
  return toLine(first?.http ?? first?.text ?? '', maxCharacters);
}
