/** Calls that send and receive on sockets. Left out: urgent data, the error queue and TCP Fast Open. */
import { O_CLOEXEC, type Vectors } from '../descriptors/description.ts';
import { gather, IoTransfer, readVectors, scatter, singleVector, totalLength } from '../descriptors/transfer.ts';
import type { Call, CallTable, Result } from '../kernel/call.ts';
import { CallFailure, fail } from '../kernel/errno.ts';
import { i32, i64, struct, u32 } from '../kernel/struct.ts';
import { unsupported } from '../kernel/unsupported.ts';
import type { Blocking } from '../kernel/wait.ts';
import { ControlBuffer, decodeRights } from './ancillary.ts';
import {
  readName,
  releaseRights,
  SOCK_STREAM,
  type Socket,
  type SocketMessage,
  socketOf,
  writeName,
} from './socket.ts';
import { TcpSocket } from './tcp.ts';

const MSG_OOB = 0x1;
const MSG_PEEK = 0x2;
const MSG_CTRUNC = 0x8;
const MSG_TRUNC = 0x20;
const MSG_DONTWAIT = 0x40;
const MSG_WAITALL = 0x100;
const MSG_ERRQUEUE = 0x2000;
const MSG_NOSIGNAL = 0x4000;
const MSG_WAITFORONE = 0x10000;
const MSG_FASTOPEN = 0x20000000;
const MSG_CMSG_CLOEXEC = 0x40000000;

const msghdr = struct({
  name: i64,
  nameLength: i32,
  vectors: i64,
  vectorCount: i64,
  control: i64,
  controlLength: i64,
  flags: i32,
});
const mmsghdr = struct({ header: msghdr, length: u32 });
const noName = Buffer.alloc(0);

export const messageCalls: CallTable = {
  sendto,
  sendmsg: (call) => sendmsg(call, call.pointer(1), call.int(2)),
  sendmmsg: (call) => forEachMessage(call, sendmsg),
  recvfrom,
  recvmsg: (call) => recvmsg(call, call.pointer(1), call.int(2)),
  recvmmsg: (call) =>
    call.pointer(4) === 0 ? forEachMessage(call, recvmsg) : unsupported(call, 'recvmmsg with a timeout', 'ENOSYS'),
};

/** sendto(2) */
function sendto(call: Call): Blocking<Result> {
  const name = destination(call, call.pointer(4), call.int(5));
  return send(call, { bytes: gather(call.memory, singleVector(call)), name }, call.int(3));
}

/** sendmsg(2) */
function* sendmsg(call: Call, address: number, flags: number): Blocking<Result> {
  const { memory } = call;
  const header = memory.get(address, msghdr);
  const message = {
    bytes: gather(memory, readVectors(memory, header.vectors, header.vectorCount)),
    name: destination(call, header.name, header.nameLength),
    rights: decodeRights(call, memory.read(header.control, header.controlLength)).map((each) => each.retain()),
  };
  try {
    return yield* send(call, message, flags);
  } finally {
    releaseRights(message);
  }
}

function destination(call: Call, address: number, length: number): Buffer | undefined {
  return address === 0 || length === 0 ? undefined : readName(call, address, length);
}

/** Descriptors travel with the first byte. */
function send(call: Call, message: SocketMessage, flags: number): Blocking<Result> {
  const socket = socketOf(call);
  if (flags & MSG_OOB) unsupported(call, 'urgent data (MSG_OOB)', 'EOPNOTSUPP');
  if (flags & MSG_FASTOPEN) fail('EOPNOTSUPP');
  const options = { neverWaits: (flags & MSG_DONTWAIT) !== 0, neverSignals: (flags & MSG_NOSIGNAL) !== 0 };
  return new IoTransfer(call, socket, 'write', options).writeAll(message.bytes, (bytes) =>
    socket.send(call, bytes.length === message.bytes.length ? message : { bytes }),
  );
}

/** recvfrom(2) */
function* recvfrom(call: Call): Blocking<Result> {
  const vectors = singleVector(call);
  const flags = call.int(3);
  const socket = socketOf(call);
  const message = yield* receive(call, socket, totalLength(vectors), flags);
  releaseRights(message);
  if (call.pointer(4) !== 0) writeName(call, 4, message.name ?? noName);
  return store(call, socket, vectors, message, flags);
}

/** recvmsg(2) */
function* recvmsg(call: Call, address: number, flags: number): Blocking<Result> {
  const { memory } = call;
  const socket = socketOf(call);
  const header = memory.get(address, msghdr);
  const vectors = readVectors(memory, header.vectors, header.vectorCount);
  const message = yield* receive(call, socket, totalLength(vectors), flags);
  const { bytes, name = noName, rights = [], sender } = message;
  const control = new ControlBuffer(header.control === 0 ? 0 : header.controlLength);
  try {
    if (sender !== undefined && socket.options.get('SO_PASSCRED')) control.addCredentials(sender);
    if (message.destination !== undefined) control.addPacketInfo(call, socket.options, message.destination);
    control.addRights(call, rights, flags & MSG_CMSG_CLOEXEC ? O_CLOEXEC : 0);
  } finally {
    releaseRights(message);
  }
  memory.write(header.control, control.bytes);
  if (header.name !== 0) memory.write(header.name, name.subarray(0, header.nameLength));
  const truncations = (bytes.length > totalLength(vectors) ? MSG_TRUNC : 0) | (control.isTruncated ? MSG_CTRUNC : 0);
  memory.set(address, msghdr, {
    ...header,
    nameLength: header.name === 0 ? header.nameLength : name.length,
    controlLength: control.bytes.length,
    flags: truncations | (flags & MSG_CMSG_CLOEXEC),
  });
  return store(call, socket, vectors, message, flags);
}

/** With `MSG_TRUNC`, TCP discards the bytes. */
function store({ memory }: Call, socket: Socket, vectors: Vectors, { bytes }: SocketMessage, flags: number): Result {
  if (!(flags & MSG_TRUNC && socket instanceof TcpSocket)) scatter(memory, vectors, bytes);
  return flags & MSG_TRUNC ? bytes.length : Math.min(bytes.length, totalLength(vectors));
}

function receive(call: Call, socket: Socket, length: number, flags: number): Blocking<SocketMessage> {
  if (flags & MSG_OOB) fail('EINVAL');
  if (flags & MSG_ERRQUEUE) fail('EAGAIN');
  const isPeek = (flags & MSG_PEEK) !== 0;
  const transfer = new IoTransfer(call, socket, 'read', { neverWaits: (flags & MSG_DONTWAIT) !== 0 });
  const receivePart = (maxBytes: number) => transfer.whenReady(() => socket.receive(call, maxBytes, isPeek));
  return flags & MSG_WAITALL && socket.type === SOCK_STREAM && !isPeek
    ? receiveAll(socket, length, receivePart)
    : receivePart(length);
}

/** `MSG_WAITALL`. The result is short after an error, at the end of the stream, and after descriptors. */
function* receiveAll(
  socket: Socket,
  length: number,
  receivePart: (maxBytes: number) => Blocking<SocketMessage>,
): Blocking<SocketMessage> {
  let last = yield* receivePart(length);
  const parts = [last.bytes];
  try {
    for (let left = length - last.bytes.length; left > 0; left -= last.bytes.length) {
      if (last.bytes.length === 0 || last.rights?.length || !socket.isOpen) break;
      last = yield* receivePart(left);
      parts.push(last.bytes);
    }
  } catch (error) {
    if (!(error instanceof CallFailure)) throw error;
  }
  return { ...last, bytes: Buffer.concat(parts) };
}

/** sendmmsg(2), recvmmsg(2). An error after the first message ends the list. */
function* forEachMessage(call: Call, transfer: typeof sendmsg): Blocking<Result> {
  const flags = call.int(3);
  let count = 0;
  try {
    for (; count < call.uint(2); count++) {
      const address = call.pointer(1) + count * mmsghdr.size;
      const length = yield* transfer(call, address, count > 0 && flags & MSG_WAITFORONE ? flags | MSG_DONTWAIT : flags);
      call.memory.set(address + msghdr.size, u32, length);
    }
  } catch (error) {
    if (count === 0 || !(error instanceof CallFailure)) throw error;
  }
  return count;
}
