/** A chat in the terminal. Each user has a folder with the messages seen so far, and resumes after the last one. */
import { createHash } from 'node:crypto';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { exists, readLines } from '../../../base/files/read.ts';
import { appendText, writeAtomically } from '../../../base/files/write.ts';
import { type ChatClient, type ChatMessage, connect } from '../../../cluster/client/index.ts';
import { readConfig, urlOf } from '../../../cluster/config.ts';
import { withFolderErrors } from '../../../cluster/data-folder.ts';
import { privateFileMode, privateFolderMode } from '../../../cluster/disk.ts';
import { configName, localFolder } from '../../../cluster/local.ts';
import { lockFolder } from '../../../cluster/lock.ts';
import { ExitCode } from '../../../judge/exit-codes.ts';
import { InputError } from '../../../scenario/errors.ts';
import { pickOne } from '../../errors.ts';
import { defineCommand, type OptionValues } from '../../options.ts';
import { stopSignals, type Terminal, watchInterrupts } from '../../terminal.ts';

const chatOptions = {
  url: {
    value: 'url',
    isList: true,
    help: 'connect to this gateway instead of the local cluster; set TUTTI_TOKEN to your token',
  },
  data: {
    value: 'folder',
    help: `the folder of the local cluster, and of the messages that you have seen (default: ${localFolder})`,
  },
} as const;

type ChatRequest = OptionValues<typeof chatOptions> & { readonly user: string | undefined };

export const chatCommand = defineCommand({
  arguments: [{ syntax: '[user]', help: 'a user of the local cluster (default: the first who is not chatting)' }],
  options: chatOptions,
  example: 'tutti cluster chat ann',
  details: `Each line is a message. "/room NAME" changes the room. Ctrl-D ends the chat once all lines are sent, Ctrl-C at once.

Exit codes:
  0  every line was acknowledged
  2  wrong options, or no connection
  3  a line was rejected, or its outcome is unknown`,
  action: (user: string | undefined, options, terminal) => chat({ ...options, user }, terminal),
});

async function chat(request: ChatRequest, terminal: Terminal): Promise<ExitCode> {
  const { url, token, file, release } = await claimUser(request);
  const { after, recent } = readSeen(file);
  const screen = new Screen(terminal);
  /** Aborted to end the chat. If an error ends the chat, that error is the abort reason. */
  const stop = new AbortController();
  let wasOffline = false;
  if (process.stderr.isTTY) terminal.progress(`connecting to ${url.join(', ')}`);
  const client = await connect({
    url,
    token,
    after,
    onMessage(message) {
      try {
        // The record begins with a newline, because a killed process may have left the previous line incomplete.
        appendText(file, `\n${JSON.stringify(message)}`, privateFileMode);
        screen.show(lineOf(message));
      } catch (error) {
        stop.abort(error);
      }
    },
    onGap: (room, from, to) => screen.note(`${room} no longer keeps the messages ${from} to ${to}`),
    onStatus(status, reason = '') {
      if (status === 'closed') stop.abort(InputError.of('tutti cluster chat', reason));
      else if (status === 'offline') screen.note('offline; your messages are queued');
      else if (wasOffline) screen.note('online again');
      wasOffline = status === 'offline';
    },
  }).catch(({ message }) => {
    throw InputError.of(
      'tutti cluster chat',
      message,
      request.url ? undefined : 'if the cluster is not running, start it with tutti cluster serve',
    );
  });
  stop.signal.addEventListener('abort', () => client.close());
  const interrupts = watchInterrupts(stopSignals, () => stop.abort('interrupt'));
  try {
    const room = client.rooms[0];
    if (room === undefined) throw InputError.of('tutti cluster chat', `${client.user} is in no room`);
    if (process.stdout.isTTY && recent.length > 0) screen.note(['Earlier:', ...recent.map(lineOf)].join('\n  '));
    screen.note(`You are ${client.user}. ${helpOf(client)}`);
    const unacknowledgedLines = new UnacknowledgedLines(`${file}.unsent`);
    for (const line of unacknowledgedLines.takeEarlier())
      screen.note(
        `${line}\n  this line may not have been sent before your last chat ended; type it again if it does not appear in the room`,
      );
    const exitCode = await sendLines(client, room, { screen, stop, unacknowledgedLines });
    if (stop.signal.reason instanceof Error) throw stop.signal.reason;
    return exitCode;
  } finally {
    client.close();
    interrupts.stop();
    await release();
  }
}

/** Backpressure: piped input pauses at this many unacknowledged lines, so that the client's send queue never overflows. */
const maxUnacknowledged = 64;

function helpOf({ rooms }: ChatClient): string {
  return `"/room NAME" changes the room (${rooms.join(', ')}). Ctrl-D ends the chat.`;
}

/**
 * Saves unacknowledged lines in a file, so that the next chat process can show them to the user. That process does not
 * retransmit them, because it could create duplicates.
 */
class UnacknowledgedLines {
  readonly #file: string;
  readonly #lines: string[] = [];

  constructor(file: string) {
    this.#file = file;
  }

  /** Returns the lines that a killed chat process left in the file, and clears the file. */
  takeEarlier(): readonly string[] {
    const lines = exists(this.#file) ? [...readLines(this.#file)].filter((line) => line !== '') : [];
    this.#save();
    return lines;
  }

  add(line: string): void {
    this.#lines.push(line);
    this.#save();
  }

  remove(line: string): void {
    this.#lines.splice(this.#lines.indexOf(line), 1);
    this.#save();
  }

  #save(): void {
    writeAtomically(this.#file, [this.#lines.join('\n')], privateFileMode);
  }
}

async function sendLines(
  client: ChatClient,
  firstRoom: string,
  {
    screen,
    stop,
    unacknowledgedLines,
  }: { readonly screen: Screen; readonly stop: AbortController; readonly unacknowledgedLines: UnacknowledgedLines },
): Promise<ExitCode> {
  let room = firstRoom;
  let exitCode: ExitCode = ExitCode.ok;
  const sending: Promise<void>[] = [];
  const lines = screen.open(stop);
  screen.prompt(`${client.user} in ${room}> `);
  for await (const line of lines) {
    const [, wanted = ''] = /^\/room\s+(.*?)\s*$/.exec(line) ?? [];
    if (client.rooms.includes(wanted)) room = wanted;
    else if (/^\/[a-z]+( |$)/.test(line)) screen.note(`${line}: no such command or room. ${helpOf(client)}`);
    else if (line.trim() !== '') {
      const slow = setTimeout(() => screen.note(`still trying to send (Ctrl-C gives up): ${line}`), 3_000);
      unacknowledgedLines.add(line);
      const sent = client.send(room, line).then(({ outcome, reason = outcome }) => {
        clearTimeout(slow);
        unacknowledgedLines.remove(line);
        if (outcome === 'acknowledged') return;
        exitCode = ExitCode.inconclusive;
        screen.note(`${line}\n  ${outcome === 'rejected' ? 'not sent' : 'perhaps not sent'}: ${reason}`);
      });
      if (sending.push(sent.catch((error) => stop.abort(error))) > maxUnacknowledged) await sending.shift();
    }
    screen.prompt(`${client.user} in ${room}> `);
  }
  await Promise.all(sending);
  return exitCode;
}

/** Prints above the line that the user is typing. */
class Screen {
  readonly #terminal: Terminal;
  /** The line editor. Undefined if the chat does not run in a terminal, or if the input has ended. */
  #editor: ReturnType<typeof createInterface> | undefined;

  constructor(terminal: Terminal) {
    this.#terminal = terminal;
  }

  open(stop: AbortController): AsyncIterable<string> {
    const { stdin: input, stdout: output } = process;
    const terminal = input.isTTY === true && output.isTTY === true;
    const editor = createInterface({ input, output, terminal, signal: stop.signal });
    if (!terminal) return editor;
    this.#editor = editor;
    // Erases the typed line. It is printed again when the server delivers it, in the order of the room.
    editor.on('line', (line) =>
      this.#erase(1 + Math.floor((editor.getPrompt().length + line.length) / (output.columns || 80))),
    );
    editor.on('SIGINT', () => stop.abort('interrupt'));
    return editor.on('close', () => {
      this.#erase(0);
      this.#editor = undefined;
    });
  }

  prompt(text: string): void {
    this.#editor?.setPrompt(text);
    this.#editor?.prompt(true);
  }

  show(line: string, write = this.#terminal.print): void {
    const rows = this.#editor?.getCursorPos().rows ?? 0;
    this.#erase(rows);
    // readline moves the cursor up by `rows` before it redraws the prompt, so add that many empty lines.
    write(line + '\n'.repeat(rows));
    this.#editor?.prompt(true);
  }

  note(line: string): void {
    this.show(line, this.#terminal.log);
  }

  #erase(rowsAbove: number): void {
    if (this.#editor !== undefined) process.stdout.write(`${'\u001b[A'.repeat(rowsAbove)}\r\u001b[J`);
  }
}

/** Formats a message as one line. Control characters are replaced, so a sender cannot forge lines of other users. */
function lineOf({ room, position, sender, text }: ChatMessage): string {
  return `${room}#${position} ${sender}: ${text}`.replace(/\p{Cc}/gu, '·');
}

function readSeen(file: string) {
  const after: Record<string, number> = {};
  const recent: ChatMessage[] = [];
  for (const line of exists(file) ? readLines(file) : []) {
    try {
      const message: ChatMessage = JSON.parse(line);
      after[message.room] = message.position;
      if (recent.push(message) > 10) recent.shift();
    } catch {
      // Skip an incomplete line. Its message was never shown, and the server delivers it again.
    }
  }
  return { after, recent };
}

/**
 * Picks the user for this chat: the first candidate whose folder is not locked by another chat process. Locks that
 * folder.
 */
async function claimUser(request: ChatRequest) {
  const { url, users } = candidatesOf(request);
  for (const [name, token] of users) {
    const folder = join(request.data ?? localFolder, 'chats', name);
    const lock = await withFolderErrors(folder, () =>
      mkdir(folder, { recursive: true, mode: privateFolderMode }).then(() => lockFolder(folder)),
    );
    if ('release' in lock) return { url, token, file: join(folder, 'seen.jsonl'), release: lock.release };
    if (users.length === 1)
      throw InputError.of(
        'tutti cluster chat',
        `this user is chatting in process ${lock.holderPid}`,
        'end that chat, or choose another user',
      );
  }
  throw InputError.of(
    'tutti cluster chat',
    `all ${users.length} users are chatting`,
    `add a user to ${configName}, and start the cluster again`,
  );
}

function candidatesOf({ url, user, data = localFolder }: ChatRequest): {
  url: readonly string[];
  users: (readonly [name: string, token: string])[];
} {
  if (url !== undefined) {
    const token = process.env.TUTTI_TOKEN;
    if (!token || user !== undefined)
      throw InputError.of(
        '--url',
        'this option needs a token, and the token determines the user',
        'set the variable TUTTI_TOKEN, and name no user',
      );
    return { url, users: [[createHash('sha256').update(token).digest('hex').slice(0, 12), token]] };
  }
  const file = join(data, configName);
  if (!exists(file))
    throw InputError.of(file, 'there is no local cluster', 'start one with tutti cluster serve, or give --url');
  const config = readConfig(file);
  const names =
    user === undefined ? Object.keys(config.users) : [pickOne('tutti cluster chat', user, Object.keys(config.users))];
  return {
    url: Object.values(config.nodes).flatMap((node) => urlOf(node, config) ?? []),
    users: names.map((name) => [name, config.users[name]?.token ?? '']),
  };
}
