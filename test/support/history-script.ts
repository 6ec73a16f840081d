/**
 * Histories written by hand, one sentence on each line or before each semicolon, as the checker receives them.
 *
 * ```
 * c1 broadcasts a b                 asked for, and begun; `asks a`, `begins a` are the halves
 * c1 learns a acknowledged
 * s1 s2 apply a b at 1              at positions 1 and 2; `restores 5`
 * c2 c3 deliver a b! at 1           `!`: the message id of b, with other bytes
 * c2 resumes 5 · truncates 1..4     · crashes · boots · wants join j · wants leave l
 * s1 adds c4 by j behind 2         memberJoined; `removes` is memberLeft
 * g1 wants delete                   an operator's command, of this room or `wants delete side`
 * s1 deletes behind 2               as the protocol `raft-chat` reports it
 * c1 reads 7 from 1                 asked for, and started; `wants read 7 from 1`, `starts 7` are the halves
 * c1 returns 7 from 1 items a b head 2 oldest 1
 * s1 s2 write a epoch 1             synced to these disks at once
 * s1 votes s1+s2 s2+s3 epoch 1      a change of voters: one set, or two while joint
 * s1 cuts 3 · snapshots 3           from that index on · up to it
 * c1 breaks threw
 * s1 leads 1 epoch 3
 * c1 connects to g1 · disconnects   says that it is connected, or is no more
 * c1 wants disconnect · connect     as its user asks
 * s1 pauses · unpauses            · degrades · recovers   something keeps it from serving in time, or does no more
 * s3 wipes · retires                its disk is gone, and it with it · it is given up as it is
 * severs c1+c2 from s1 · mends      cut one way; the cut that was made last, or `mends all`
 * waits 6000                        milliseconds; else each line takes one
 * answered                          each open broadcast is acknowledged if it was applied or delivered, else rejected
 * healed · settled · overdue · ended
 * spoils a                          somebody writes into the bytes of a that were reported last
 * ```
 *
 * A message whose id starts with `probe` is one. Any line may end in `in ROOM`; otherwise it is about `general`, with c1, c2 and c3 in it. Room
 * `side` has c1 and c2, `crowd` everyone. There are clients c1 to c6, replicas s1 to s3 and gateways
 * g1 and g2. All rooms live on shard 1, which has those replicas that the history names, and has all
 * three where they have disks; the others are of shard 2.
 */

import { Checker } from '../../src/checker/index.ts';
import type { StatedGuarantees } from '../../src/contract/guarantees.ts';
import {
  type ContractViolation,
  completeGuarantees,
  type LinkOutage,
  type Message,
  type MessageId,
  makeMessage,
  type NodeId,
  type NodeInfo,
  type ObservationName,
  type Outcome,
  type PropertyFactory,
  type RoomId,
} from '../../src/contract/index.ts';
import { commandsApplied } from '../../src/protocols/raft-chat/commands-applied.ts';
import { FakeDiskReader } from './fake-disk-reader.ts';

export interface HistoryOptions {
  /** Default: `commands-applied`, which checks deletions. */
  readonly properties?: readonly PropertyFactory[];
  readonly guarantees?: StatedGuarantees;
  readonly retention?: number;
  /** Default: everything, but connections only if a client connects in the history. */
  readonly observes?: readonly ObservationName[];
  /** Whether replicas have disk readers; default: where the history writes to disks. */
  readonly disks?: boolean;
  /** Clients whose stores a reader can see. */
  readonly stores?: readonly string[];
  /** Faults are beyond what the protocol claims to survive. */
  readonly outsideModel?: boolean;
  /** The scenario states the delivery deadline of 5 s. */
  readonly isDeadlineStated?: boolean;
  /** Leads for good. */
  readonly leader?: string;
  /** Every report brings bytes of its own, as over a wire, instead of sharing them. */
  readonly copied?: boolean;
}

const connections: readonly ObservationName[] = ['connected', 'disconnected'];
const others: readonly ObservationName[] = [
  ...(['broadcast', 'outcome', 'delivered', 'resumed', 'truncated', 'readStarted', 'readReturned'] as const),
  ...(['applied', 'restored', 'memberJoined', 'memberLeft', 'becameLeader', 'sometimes', 'custom'] as const),
];

const clients = ['c1', 'c2', 'c3', 'c4', 'c5', 'c6'];
const replicas = ['s1', 's2', 's3'];
const gateways = ['g1', 'g2'];
const names = [...clients, ...replicas, ...gateways];

/** The checker of a history, after its last line. */
export function checkScript(history: string, options: HistoryOptions = {}): Checker {
  const { disks = /\b(write|writes|votes) /.test(history) } = options;
  const { observes = /connects? to|wants disconnect$/.test(history) ? [...others, ...connections] : others } = options;
  const voters = replicas.filter((name) => disks || history.includes(name));
  const runner = new ScriptRunner({ ...options, disks, observes }, voters);
  for (const line of history.split(/[\n;]/)) {
    const words = line.trim().split(/\s+/);
    if (words[0] !== '') runner.run(words);
  }
  return runner.checker;
}

/** One sentence, without its subject and verb. */
interface Sentence {
  readonly node: NodeId;
  readonly name: string;
  readonly room: RoomId;
  readonly objects: readonly string[];
  /** The first object, and that as a number. */
  readonly first: string;
  readonly number: number;
  /** The object behind a word, or its number. */
  after(word: string): string;
  numberAfter(word: string): number;
  before(word: string): readonly string[];
}

class ScriptRunner {
  readonly checker: Checker;
  readonly #disks = new Map<string, FakeDiskReader>();
  readonly #messages = new Map<string, Message>();
  readonly #reported = new Map<string, Message>();
  readonly #incarnations = new Map<string, number>();
  readonly #copied: boolean;
  #line = 0;
  #waitedMs = 0;
  #cuts: LinkOutage[] = [];

  constructor(options: HistoryOptions, voters: readonly string[]) {
    this.#copied = options.copied ?? false;
    const ids = voters.map(idOf);
    if (options.disks === true) for (const name of voters) this.#disks.set(name, new FakeDiskReader('shard-1', ids));
    for (const name of options.stores ?? []) this.#disks.set(name, new FakeDiskReader(`store-${name}`, []));
    const nodes = names.map((name): NodeInfo => {
      const role = clients.includes(name) ? 'client' : replicas.includes(name) ? 'replica' : 'gateway';
      const shard = role === 'replica' ? (voters.includes(name) ? 1 : 2) : undefined;
      return { id: idOf(name), name, role, shard, isFixedLeader: name === options.leader, disk: this.#disks.get(name) };
    });
    this.checker = new Checker({
      recoveryLimitUs: 180_000_000,
      facts: {
        nodes: [undefined, ...nodes],
        rooms: [
          { name: 'general', members: [1, 2, 3] },
          { name: 'side', members: [1, 2] },
          { name: 'crowd', members: [1, 2, 3, 4, 5, 6] },
        ],
        retention: options.retention ?? Number.POSITIVE_INFINITY,
        observes: new Set(options.observes),
        deadlines: { responseUs: 5_000_000, deliveryUs: 5_000_000 },
        guarantees: completeGuarantees({ history: options.retention, ...options.guarantees }),
        hasConsecutivePositions: true,
        nowUs: () => (this.#line + this.#waitedMs) * 1000,
        event: () => this.#line,
      },
      deadlineOrigin: options.isDeadlineStated ? 'stated' : 'default',
      properties: options.properties ?? [commandsApplied],
    });
    this.checker.isOutsideModel = () => options.outsideModel ?? false;
    for (const name of names) this.#boot(name);
  }

  run(words: readonly string[]): void {
    this.#line++;
    const inRoom = words.at(-2) === 'in';
    const room = inRoom ? (words.at(-1) as string) : 'general';
    const sentence = inRoom ? words.slice(0, -2) : words;
    const subjects = sentence.slice(
      0,
      sentence.findIndex((word) => word !== 'world' && !names.includes(word)),
    );
    const [verb = '', ...objects] = sentence.slice(subjects.length);
    const tell = this.#verbs.get(infinitive(verb));
    if (tell === undefined) throw new Error(`line ${this.#line}: there is no verb "${verb}"`);
    for (const name of subjects.length === 0 ? ['world'] : subjects) {
      const after = (word: string) => objects[objects.indexOf(word) + 1] ?? '';
      tell({
        node: idOf(name),
        name,
        room,
        objects,
        first: objects[0] ?? '',
        number: Number(objects[0]),
        after,
        numberAfter: (word) => Number(after(word)),
        before: (word) => objects.slice(0, objects.indexOf(word)),
      });
    }
  }

  readonly #verbs = new Map<string, (description: Sentence) => void>([
    ['answered', () => this.#answerAll()],
    ['healed', () => this.checker.healed()],
    ['settled', () => this.checker.settled()],
    ['overdue', () => this.checker.onDeadline()],
    ['ended', () => this.#end()],
    ['spoil', ({ first }) => this.#reported.get(first)?.bytes.fill(0x21)],
    ['crash', ({ node }) => this.checker.crashed(node)],
    ['boot', ({ name }) => this.#boot(name)],
    [
      'broadcast',
      ({ node, room, objects }) => {
        for (const messageId of objects) {
          this.#ask(node, room, messageId);
          this.checker.broadcast(node, room, messageId);
        }
      },
    ],
    ['ask', ({ node, room, first }) => this.#ask(node, room, first)],
    ['begin', ({ node, room, first }) => this.checker.broadcast(node, room, first)],
    ['learn', ({ node, room, first, objects }) => this.checker.outcome(node, room, first, objects[1] as Outcome)],
    ['apply', (description) => this.#inTurn('applied', description)],
    ['deliver', (description) => this.#inTurn('delivered', description)],
    ['restore', ({ node, room, number }) => this.checker.restored(node, room, number)],
    ['resume', ({ node, room, number }) => this.checker.resumed(node, room, number)],
    ['truncate', ({ node, room, first }) => this.checker.truncated(node, room, ...range(first))],
    [
      'want',
      ({ node, room, first, objects, numberAfter }) => {
        if (first === 'connect' || first === 'disconnect') this.checker.requested(node, { kind: first });
        else if (first === 'delete') {
          const named = { room: objects[1] ?? room };
          this.checker.requested(node, { kind: 'command', name: 'delete', arguments: named });
        } else if (first === 'read') this.#askRead(node, room, Number(objects[1]), numberAfter('from'));
        else this.checker.requested(node, { kind: first as 'join' | 'leave', room, request: objects[1] as string });
      },
    ],
    ['connect', ({ node, after }) => this.checker.connected(node, idOf(after('to')))],
    ['disconnect', ({ node }) => this.checker.disconnected(node)],
    ['lead', ({ node, number, numberAfter }) => this.checker.becameLeader(node, number, numberAfter('epoch'))],
    ['pause', ({ node }) => this.checker.paused(node)],
    ['unpause', ({ node }) => this.checker.unpaused(node)],
    ['degrade', ({ node }) => this.checker.degraded(node)],
    ['recover', ({ node }) => this.checker.recovered(node)],
    [
      'wipe',
      ({ node }) => {
        this.checker.crashed(node);
        this.checker.retired(node);
      },
    ],
    ['retire', ({ node }) => this.checker.retired(node)],
    ['sever', ({ first, after }) => this.#sever(first.split('+').map(idOf), after('from').split('+').map(idOf))],
    ['mend', ({ first }) => this.#mend(first === 'all' ? this.#cuts.length : 1)],
    [
      'wait',
      ({ number }) => {
        this.#waitedMs += number;
      },
    ],
    [
      'add',
      ({ node, room, first, after, numberAfter }) =>
        this.checker.memberJoined(node, room, idOf(first), after('by'), numberAfter('behind')),
    ],
    [
      'remove',
      ({ node, room, first, after, numberAfter }) =>
        this.checker.memberLeft(node, room, idOf(first), after('by'), numberAfter('behind')),
    ],
    ['delete', ({ node, room, numberAfter }) => this.checker.custom(node, 'deleted', room, numberAfter('behind'))],
    [
      'read',
      ({ node, room, number, numberAfter }) => {
        this.#askRead(node, room, number, numberAfter('from'));
        this.checker.readStarted(node, number, room);
      },
    ],
    ['start', ({ node, room, number }) => this.checker.readStarted(node, number, room)],
    [
      'return',
      ({ node, number, before, numberAfter, objects }) => {
        const items = before('head').slice(objects.indexOf('items') + 1);
        const messages = items.map((messageId) => this.#message(messageId));
        this.checker.readReturned(
          node,
          number,
          numberAfter('from'),
          messages,
          numberAfter('head'),
          numberAfter('oldest'),
        );
      },
    ],
    [
      'write',
      ({ name, room, before, numberAfter }) =>
        this.#sync(name, (disk) => {
          for (const messageId of before('epoch')) disk.write(numberAfter('epoch'), room, this.#message(messageId));
        }),
    ],
    [
      'vote',
      ({ name, before, numberAfter }) => {
        const sets = before('epoch').map((voters) => voters.split('+').map(idOf));
        this.#sync(name, (disk) => disk.vote(numberAfter('epoch'), sets));
      },
    ],
    ['cut', ({ name, number }) => this.#sync(name, (disk) => disk.cut(number))],
    ['snapshot', ({ name, number }) => this.#sync(name, (disk) => disk.snapshot(number))],
    [
      'break',
      ({ node, name, first }) => {
        const check = first as ContractViolation['check'];
        this.checker.contractBroken(node, { check, description: `${name} ${check}`, where: 'chat.ts:7:3' });
      },
    ],
  ]);

  #answerAll(): void {
    for (const { id, room, sender, outcome, orderIndex } of this.checker.messages.messages.values()) {
      if (outcome === undefined)
        this.checker.outcome(sender!, room.name, id, orderIndex < 0 ? 'rejected' : 'acknowledged');
    }
  }

  #end(): void {
    const { history } = this.checker;
    for (const read of history.finalReads.values()) history.add(read);
    this.checker.ended();
  }

  #sever(from: readonly NodeId[], to: readonly NodeId[]): void {
    const cut = { from: new Set(from), to: new Set(to) };
    this.#cuts.push(cut);
    this.checker.outageStarted(cut);
  }

  #mend(count: number): void {
    for (const cut of this.#cuts.splice(-count)) this.checker.outageEnded(cut);
  }

  #ask(node: NodeId, room: RoomId, messageId: MessageId): void {
    const marks = messageId.startsWith('probe') && ({ isProbe: true } as const);
    this.checker.requested(node, { kind: 'broadcast', room, message: this.#message(messageId), ...marks });
  }

  #askRead(node: NodeId, room: RoomId, read: number, from: number): void {
    this.checker.requested(node, { kind: 'read', read, room, from, limit: 100 });
  }

  #inTurn(act: 'applied' | 'delivered', { node, room, before, numberAfter }: Sentence): void {
    for (const [index, messageId] of before('at').entries()) {
      this.checker[act](node, room, numberAfter('at') + index, this.#message(messageId));
    }
  }

  #boot(name: string): void {
    const incarnation = (this.#incarnations.get(name) ?? 0) + 1;
    this.#incarnations.set(name, incarnation);
    this.checker.booted(idOf(name), incarnation);
  }

  #message(word: string): Message {
    let message = this.#messages.get(word);
    if (message === undefined) {
      const messageId = word.replace('!', '');
      message = makeMessage(messageId, word === messageId ? 'as it was' : 'as it was not');
      this.#messages.set(word, message);
    }
    const report = this.#copied ? { id: message.id, bytes: message.bytes.slice() } : message;
    this.#reported.set(word, report);
    return report;
  }

  #sync(name: string, change: (disk: FakeDiskReader) => void): void {
    const disk = this.#disks.get(name);
    if (disk === undefined) throw new Error(`line ${this.#line}: ${name} has no disk`);
    change(disk);
    this.checker.synced(idOf(name));
  }
}

function infinitive(verb: string): string {
  if (verb === 'applies') return 'apply';
  return verb === 'crashes' ? 'crash' : verb.replace(/s$/, '');
}

function range(text: string): [number, number] {
  const [from = 0, to = 0] = text.split('..').map(Number);
  return [from, to];
}

/** 0 for the world. */
function idOf(name: string): NodeId {
  return names.indexOf(name) + 1;
}
