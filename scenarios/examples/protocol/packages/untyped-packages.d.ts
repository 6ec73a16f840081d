/** These packages publish no types. This file declares the parts that the examples use. */

declare module 'epidemic-broadcast-trees' {
  export interface Entry<Content> {
    readonly author: string;
    /** Starts at 1. */
    readonly sequence: number;
    readonly content: Content;
  }

  /** For each author: the last sequence number that a peer has, and whether it asks for more. */
  export type Notes = Readonly<Record<string, number>>;

  interface Sink<Content> {
    write(data: Entry<Content> | Notes): void;
    end(): void;
  }

  export interface Stream<Content> extends Sink<Content> {
    pipe(sink: Sink<Content>): void;
  }

  interface Options<Content> {
    readonly id: string;
    append(entry: Entry<Content>, done: (error?: Error) => void): void;
    getAt(at: { id: string; sequence: number }, done: (error: null, entry: Entry<Content> | undefined) => void): void;
    getClock(peer: string, done: (error: null, clock: Notes) => void): void;
    setClock(peer: string, clock: Notes): void;
  }

  export default function createEbt<Content>(options: Options<Content>): {
    createStream(peer: string, version: 3, isClient: boolean): Stream<Content>;
    onAppend(entry: Entry<Content>): void;
    request(author: string, follows: boolean): void;
  };
}

declare module '@markwylde/liferaft' {
  export interface RaftPacket {
    readonly type: string;
  }

  type Write = (packet: RaftPacket | Promise<RaftPacket> | undefined) => void;

  export default class Raft {
    static readonly LEADER: number;
    readonly state: number;
    readonly term: number;
    /** The address of the leader, or the empty string. */
    readonly leader: string;
    constructor(address: string, options: { Log: unknown; adapter: unknown });
    join(address: string, write: Write): void;
    command(command: string): Promise<void>;
    on(event: 'leader', listener: () => void): void;
    on(event: 'commit', listener: (command: string) => void): void;
    emit(event: 'data', packet: RaftPacket, reply: Write): void;
  }
}

declare module '@markwylde/liferaft/log.js';
declare module 'memdown';
