/** Calls that create, name and connect sockets. */

import { type MaybeBlocking, O_CLOEXEC, O_NONBLOCK } from '../descriptors/description.ts';
import { addPair } from '../descriptors/pipe.ts';
import { descriptorsOf } from '../descriptors/table.ts';
import { IoTransfer } from '../descriptors/transfer.ts';
import type { Call, CallTable, Result } from '../kernel/call.ts';
import { fail } from '../kernel/errno.ts';
import type { Blocking } from '../kernel/wait.ts';
import { AF_INET, AF_INET6, AF_NETLINK, AF_UNIX } from './addresses.ts';
import { messageCalls } from './messages.ts';
import { NetlinkSocket } from './netlink.ts';
import { IPPROTO_TCP, IPPROTO_UDP } from './option-values.ts';
import { optionCalls } from './options.ts';
import {
  readName,
  SOCK_DGRAM,
  SOCK_RAW,
  SOCK_SEQPACKET,
  SOCK_STREAM,
  type Socket,
  socketOf,
  ucredOf,
  writeName,
} from './socket.ts';
import { TcpSocket } from './tcp.ts';
import { UdpSocket } from './udp.ts';
import { UnixSocket } from './unix.ts';

const NETLINK_ROUTE = 0;
const SHUT_RD = 0;
const SHUT_WR = 1;
const SHUT_RDWR = 2;
/** `SOCK_NONBLOCK` and `SOCK_CLOEXEC` */
const creationFlags = O_NONBLOCK | O_CLOEXEC;

export const socketCalls: CallTable = {
  ...messageCalls,
  ...optionCalls,
  socket: (call) => descriptorsOf(call.process).add(withFlags(create(call), call.int(1)), call.int(1)),
  socketpair,
  bind,
  listen,
  accept: (call) => accept(call, 0),
  accept4: (call) => accept(call, call.int(3)),
  connect,
  shutdown,
  /** getsockname(2) */
  getsockname: (call) => writeName(call, 1, socketOf(call).localName()),
  /** getpeername(2) */
  getpeername: (call) => writeName(call, 1, socketOf(call).peerName()),
};

/** socket(2) */
function create(call: Call): Socket {
  const family = call.int(0);
  const type = call.int(1) & ~creationFlags;
  const protocol = call.int(2);
  if (family === AF_UNIX) return createUnix(call);
  if (family === AF_NETLINK)
    return protocol === NETLINK_ROUTE ? new NetlinkSocket(family, type) : fail('EPROTONOSUPPORT');
  if (family !== AF_INET && family !== AF_INET6) fail('EAFNOSUPPORT');
  if (type === SOCK_STREAM && [0, IPPROTO_TCP].includes(protocol))
    return new TcpSocket(call.kernel, family, call.thread.credentials.uid.fileSystem);
  if (type === SOCK_DGRAM && [0, IPPROTO_UDP].includes(protocol)) return new UdpSocket(call.kernel, family);
  return fail(type === SOCK_RAW ? 'EPERM' : 'EPROTONOSUPPORT');
}

function createUnix(call: Call): UnixSocket {
  const type = call.int(1) & ~creationFlags;
  return [SOCK_STREAM, SOCK_DGRAM, SOCK_SEQPACKET].includes(type)
    ? new UnixSocket(call.kernel, type)
    : fail('ESOCKTNOSUPPORT');
}

function withFlags(socket: Socket, flags: number): Socket {
  socket.flags |= flags & O_NONBLOCK;
  return socket;
}

/** socketpair(2) */
function socketpair(call: Call): Result {
  const creator = ucredOf(call, 'effective');
  const first = call.int(0) === AF_UNIX ? createUnix(call) : fail('EOPNOTSUPP');
  const ends = [first, first.createPeer(creator, creator)].map((end) => withFlags(end, call.int(1)));
  return addPair(call, call.pointer(3), ends, call.int(1));
}

/** bind(2) */
function bind(call: Call): Result {
  socketOf(call).bind(call, readName(call, call.pointer(1), call.int(2)));
  return 0;
}

/** listen(2) */
function listen(call: Call): Result {
  socketOf(call).listen(call);
  return 0;
}

/** accept(2) */
function* accept(call: Call, flags: number): Blocking<Result> {
  const listener = socketOf(call);
  if (flags & ~creationFlags) fail('EINVAL');
  const { socket, name } = yield* new IoTransfer(call, listener, 'read').whenReady(() => listener.accept());
  try {
    if (call.pointer(1) !== 0) writeName(call, 1, name);
    return descriptorsOf(call.process).add(withFlags(socket, flags), flags);
  } finally {
    socket.release();
  }
}

/** connect(2) */
function connect(call: Call): MaybeBlocking<Result> {
  return socketOf(call).connect(call, readName(call, call.pointer(1), call.int(2)));
}

/** shutdown(2) */
function shutdown(call: Call): Result {
  const socket = socketOf(call);
  const how = call.uint(1) > SHUT_RDWR ? fail('EINVAL') : call.uint(1);
  socket.shutdown({ read: how !== SHUT_WR, write: how !== SHUT_RD });
  return 0;
}
