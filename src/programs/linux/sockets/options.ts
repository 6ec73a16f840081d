/** Calls that read and set socket options. An unknown option fails as on a kernel without it. */
import type { Call, CallTable, Result } from '../kernel/call.ts';
import { type ErrnoName, errno, fail } from '../kernel/errno.ts';
import { type CType, type CValue, encode, i32, struct, timeval } from '../kernel/struct.ts';
import { AF_INET, AF_INET6 } from './addresses.ts';
import { IPPROTO_IPV6, IPPROTO_TCP, IPPROTO_UDP, type OptionName, optionNamed, SOL_SOCKET } from './option-values.ts';
import { SOCK_STREAM, type Socket, socketOf, ucred } from './socket.ts';

const linger = struct({ isOn: i32, seconds: i32 });
/** `net.core.wmem_max` and `rmem_max`. Linux doubles the size that a program asks for. */
const maxBufferBytes = 212_992;
/** `SOCK_MIN_SNDBUF` and `SOCK_MIN_RCVBUF`. They apply to the doubled size. */
const minBufferBytes = { SO_SNDBUF: 4608, SO_RCVBUF: 2304 };
const timeoutDirections = { SO_RCVTIMEO: 'read', SO_SNDTIMEO: 'write' } as const;

const computed: Partial<Record<OptionName, (socket: Socket) => number>> = {
  SO_TYPE: ({ type }) => type,
  SO_DOMAIN: ({ family }) => family,
  SO_PROTOCOL: protocolOf,
  SO_ACCEPTCONN: ({ isListening }) => Number(isListening),
  SO_ERROR: (socket) => {
    const failure = socket.takeError();
    return failure === undefined ? 0 : errno[failure.errno as ErrnoName];
  },
};

export const optionCalls: CallTable = { getsockopt, setsockopt };

/** getsockopt(2) */
function getsockopt(call: Call): Result {
  const socket = socketOf(call);
  const capacityBytes = call.memory.get(call.pointer(4), i32);
  if (capacityBytes < 0) fail('EINVAL');
  const bytes = optionBytes(socket, optionOf(call, socket)).subarray(0, capacityBytes);
  call.memory.write(call.pointer(3), bytes);
  call.memory.set(call.pointer(4), i32, bytes.length);
  return 0;
}

function optionBytes(socket: Socket, name: OptionName): Buffer {
  const { options } = socket;
  switch (name) {
    case 'SO_LINGER':
      return encode(linger, options.lingerSeconds === undefined ? {} : { isOn: 1, seconds: options.lingerSeconds });
    case 'SO_PEERCRED':
      return encode(ucred, socket.peerCredentials);
    case 'IP_OPTIONS':
      return Buffer.alloc(0);
    case 'SO_RCVTIMEO':
    case 'SO_SNDTIMEO': {
      const timeoutUs = Math.max(0, socket.timeoutsNs[timeoutDirections[name]]) / 1e3;
      return encode(timeval, { seconds: Math.floor(timeoutUs / 1e6), microseconds: timeoutUs % 1e6 });
    }
    default:
      return encode(i32, computed[name]?.(socket) ?? options.get(name));
  }
}

/** setsockopt(2) */
function setsockopt(call: Call): Result {
  const socket = socketOf(call);
  const name = optionOf(call, socket);
  const readValue = <Value>(type: CType<Value, never>) =>
    call.int(4) < type.size ? fail('EINVAL') : call.memory.get(call.pointer(3), type);
  if (name === 'SO_LINGER') {
    const { isOn, seconds } = readValue(linger);
    socket.options.lingerSeconds = isOn ? seconds : undefined;
  } else if (name === 'SO_RCVTIMEO' || name === 'SO_SNDTIMEO') {
    socket.timeoutsNs[timeoutDirections[name]] = timeoutNsOf(readValue(timeval));
  } else socket.options.set(name, checkedValue(name, readValue(i32)));
  socket.onOptionsChanged?.();
  return 0;
}

function timeoutNsOf({ seconds, microseconds }: CValue<typeof timeval>): number {
  return microseconds < 0 || microseconds >= 1e6 ? fail('EDOM') : seconds * 1e9 + microseconds * 1e3;
}

function checkedValue(name: OptionName, value: number): number {
  if (name in computed) fail('ENOPROTOOPT');
  // Linux reads a buffer size as unsigned.
  if (name === 'SO_SNDBUF' || name === 'SO_RCVBUF')
    return Math.max(minBufferBytes[name], 2 * Math.min(maxBufferBytes, value >>> 0));
  const isTooSmall = name.startsWith('TCP_KEEP') ? value < 1 : name === 'TCP_USER_TIMEOUT' && value < 0;
  return isTooSmall ? fail('EINVAL') : value;
}

function optionOf(call: Call, socket: Socket): OptionName {
  const level = call.int(1);
  const protocol = protocolOf(socket);
  if (level !== SOL_SOCKET && protocol === 0) fail('EOPNOTSUPP');
  if (level === IPPROTO_TCP && protocol !== IPPROTO_TCP) fail('ENOPROTOOPT');
  if (level === IPPROTO_IPV6 && socket.family !== AF_INET6) fail('ENOPROTOOPT');
  return optionNamed(level, call.int(2)) ?? fail('ENOPROTOOPT');
}

function protocolOf({ family, type }: Socket): number {
  if (family !== AF_INET && family !== AF_INET6) return 0;
  return type === SOCK_STREAM ? IPPROTO_TCP : IPPROTO_UDP;
}
