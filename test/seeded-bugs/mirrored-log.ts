/**
 * A tiny protocol for the generators that apply only to protocols. One server keeps all messages in two equal files, and
 * the clients are those of `chat-server`. Left out: joins, leaves and disk errors.
 */
import { ByteReader, ByteWriter, messageOf } from '../../src/contract/bytes/index.ts';
import type { Host, NodeId, NodeSpec, Process, Protocol, RoomId, Topology } from '../../src/contract/index.ts';
import { Client } from '../../src/protocols/chat-server/client.ts';
import { type Changes, codec, type Packet } from '../../src/protocols/chat-server/packets.ts';

const server = 1;
const files = ['first', 'second'] as const;

type Step = (done: () => void) => void;

function inTurn([step, ...rest]: readonly Step[], done: () => void): void {
  if (step === undefined) done();
  else step(() => inTurn(rest, done));
}

function checksumOf(bytes: Uint8Array): number {
  return bytes.reduce((sum, byte) => (sum * 31 + byte) >>> 0, 1);
}

function encode(requests: readonly Changes[]): Uint8Array {
  const writer = new ByteWriter();
  for (const payload of requests.map((request) => codec.encode(request)))
    writer.bytes(payload).u32(checksumOf(payload));
  return writer.finish();
}

class Server implements Process<Packet> {
  readonly #host: Host<Packet>;
  readonly #topology: Topology;
  readonly #mistake: string | undefined;
  readonly #boot: number;
  readonly #saved: Changes[] = [];
  readonly #rooms = new Map<RoomId, Uint8Array[]>();
  /** The first request is being saved. */
  readonly #window: { readonly from: NodeId; readonly request: Changes }[] = [];
  #isRecovered = false;

  constructor(host: Host<Packet>, topology: Topology, mistake: string | undefined) {
    this.#host = host;
    this.#topology = topology;
    this.#mistake = mistake;
    this.#boot = Math.floor(host.random('boot') * 2 ** 32);
    this.#recover();
  }

  receive(from: NodeId, packet: Packet): void {
    if (!this.#isRecovered) return;
    if (packet.kind === 'changes') this.#accept(from, packet);
    if (packet.kind === 'fetch') {
      const messages = this.#rooms.get(packet.room) ?? [];
      const items = messages.slice(packet.from - 1, packet.from - 1 + packet.limit);
      this.#host.send(from, { kind: 'page', id: packet.id, from: packet.from, items, head: messages.length });
    }
    if (packet.kind !== 'heartbeat') return;
    this.#host.send(from, { kind: 'alive', boot: this.#boot });
    for (const { name: room, members } of this.#topology.rooms) {
      const cursor = packet.cursors.find((each) => each.room === room)?.cursor ?? 0;
      const items = this.#rooms.get(room)?.slice(cursor) ?? [];
      if (items.length === 0 || !members.includes(from - server)) continue;
      this.#host.send(from, { kind: 'messages', room, since: 0, from: cursor + 1, items, head: cursor + items.length });
    }
  }

  /** The client repeats a request that gets no answer. */
  #accept(from: NodeId, request: Changes): void {
    const acknowledge = () => this.#host.send(from, { kind: 'ack', id: request.id });
    const isFull = this.#window.length >= this.#topology.settings.window!;
    if (this.#window.some((each) => each.request.id === request.id)) return;
    if (this.#saved.some(({ id }) => id === request.id)) acknowledge();
    else if (!isFull) {
      this.#window.push({ from, request });
      if (this.#window.length === 1) this.#saveNext();
    } else if (this.#mistake === 'has-small-settings') acknowledge();
  }

  #saveNext(): void {
    const [next] = this.#window;
    if (next === undefined) return;
    const offset = encode(this.#saved).length;
    const isScrubDue = (this.#saved.length + 1) % this.#topology.settings.scrubEvery! === 0;
    const appends = files.flatMap((file) => this.#write(file, offset, encode([next.request])));
    inTurn([...(isScrubDue ? this.#scrub() : []), ...appends], () => {
      this.#apply(next.request);
      this.#host.send(next.from, { kind: 'ack', id: next.request.id });
      this.#window.shift();
      this.#saveNext();
    });
  }

  /** Writes both files again, one after the other. */
  #scrub(): readonly Step[] {
    const { disk, observe } = this.#host;
    const empty = (file: string) => (done: () => void) => disk.truncate(file, 0, done);
    const fill = (file: string) => this.#write(file, 0, encode(this.#saved));
    const report: Step = (done) => {
      observe.sometimes('scrubbing');
      done();
    };
    if (this.#mistake === 'at-a-rare-branch') return [...files.map(empty), report, ...files.flatMap(fill)];
    return files.flatMap((file) => [empty(file), report, ...fill(file)]);
  }

  #write(file: string, offset: number, bytes: Uint8Array): readonly Step[] {
    const { disk } = this.#host;
    return [(done) => disk.write(file, offset, bytes, done), (done) => disk.sync(file, done)];
  }

  #apply(request: Changes): void {
    this.#saved.push(request);
    for (const change of request.changes) {
      if (change.kind !== 'message') continue;
      const messages = [...(this.#rooms.get(change.room) ?? []), change.bytes];
      this.#rooms.set(change.room, messages);
      this.#host.observe.applied(change.room, messages.length, messageOf(change.bytes));
    }
  }

  /** The file with more intact requests repairs the other. */
  #recover(): void {
    const { disk } = this.#host;
    let best: readonly Changes[] = [];
    const read = (file: string) => (done: () => void) =>
      disk.size(file, (_, sizeBytes) =>
        disk.read(file, 0, sizeBytes, (_, bytes) => {
          const requests = this.#decode(bytes);
          if (requests.length > best.length) best = requests;
          done();
        }),
      );
    const repair = (file: string) => this.#write(file, 0, encode(best));
    const sources = this.#mistake === 'disk-rots' ? files.slice(0, 1) : files;
    inTurn(sources.map(read), () =>
      inTurn(files.flatMap(repair), () => {
        for (const request of best) this.#apply(request);
        this.#isRecovered = true;
      }),
    );
  }

  #decode(bytes: Uint8Array): readonly Changes[] {
    const reader = new ByteReader(bytes);
    const requests: Changes[] = [];
    while (!reader.atEnd) {
      const payload = reader.bytes();
      const isIntact = reader.u32() === checksumOf(payload);
      const request = isIntact && !reader.failed ? codec.decode(payload) : undefined;
      if (request?.kind !== 'changes') break;
      requests.push(request);
    }
    return requests;
  }
}

export function mirroredLog(mistake: string | undefined): Protocol<Packet> {
  const clientOf = (index: number): NodeSpec<Packet> => ({
    name: `c${index + 1}`,
    role: 'client',
    boot: (host) => new Client(host, server),
  });
  return {
    name: 'mirrored-log',
    summary: 'One server with two copies of its log.',
    topologyOptions: [],
    codec,
    commands: {},
    observes: ['connected', 'disconnected', 'applied', 'readStarted', 'readReturned'],
    sometimes: ['scrubbing'],
    model: { damaged: 1 },
    redundantFiles: files,
    settings: {
      window: { summary: 'The most requests that wait for the disk.', default: 64, min: 1, max: 1024 },
      scrubEvery: { summary: 'The requests between two rewrites of the files.', default: 1000, min: 8, max: 100_000 },
    },
    layout: (topology) => [
      {
        name: 'chat1',
        role: 'replica',
        shard: 1,
        boot: (host) => new Server(host, topology, mistake),
        initialFiles: () => new Map(files.map((file) => [file, new Uint8Array(0)])),
      },
      ...Array.from({ length: topology.clients }, (_, index) => clientOf(index)),
    ],
  };
}
