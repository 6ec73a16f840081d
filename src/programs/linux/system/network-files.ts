/** The files of proc_net(5) and /sys/class/net. */
import { defined } from '../../../base/assert.ts';
import type { SocketStatus } from '../../machine/network/calls.ts';
import type { FrameCounter } from '../../machine/network/interface-counters.ts';
import { AnonymousInodes } from '../files/anonymous-inodes.ts';
import type { Kernel, LinuxProcess } from '../kernel/kernel.ts';
import { AF_INET, AF_INET6, addressBytes } from '../sockets/addresses.ts';
import { interfacesOf, type NetworkInterface } from '../sockets/interfaces.ts';
import { TcpSockets } from '../sockets/tcp.ts';

const deviceFiles: Readonly<Record<string, (device: NetworkInterface) => string | number>> = {
  address: ({ hardwareAddress }) => hardwareAddress.toString('hex').replace(/..(?!$)/g, '$&:'),
  ifindex: ({ index }) => index,
  mtu: ({ mtu }) => mtu,
  type: ({ hardwareType }) => hardwareType,
};

export const networkFiles: Readonly<Record<string, string | ((process: LinuxProcess) => string)>> = {
  '/proc/net/dev': ({ kernel }) => traffic(kernel),
  // All machines are in 10.0.0.0/8, and there is no gateway.
  '/proc/net/route': [
    'Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT\n',
    'eth0\t0000000A\t00000000\t0001\t0\t0\t0\t000000FF\t0\t0\t0\n',
  ].join(''),
  '/proc/net/tcp': ({ kernel }) => tcpSockets(kernel, AF_INET),
  '/proc/net/tcp6': ({ kernel }) => tcpSockets(kernel, AF_INET6),
  ...Object.fromEntries(
    ['lo', 'eth0'].flatMap((name) =>
      Object.entries(deviceFiles).map(([file, textOf]) => [
        `/sys/class/net/${name}/${file}`,
        ({ kernel }: LinuxProcess) => {
          const device = interfacesOf(kernel).find((each) => each.name === name);
          return `${textOf(defined(device, name))}\n`;
        },
      ]),
    ),
  ),
};

function traffic({ machine }: Kernel): string {
  const { sent, received, loopback } = machine.counters;
  const columns = ({ bytes, packets }: FrameCounter) => `${bytes} ${packets} 0 0 0 0 0 0`;
  return [
    'Inter-|   Receive                                                |  Transmit\n',
    ' face |bytes    packets errs drop fifo frame compressed multicast',
    '|bytes    packets errs drop fifo colls carrier compressed\n',
    `    lo: ${columns(loopback)} ${columns(loopback)}\n`,
    `  eth0: ${columns(received)} ${columns(sent)}\n`,
  ].join('');
}

/** The numbers of include/net/tcp_states.h. Undefined for a socket that Linux does not list. */
function tcpState({ state, isAtEof }: SocketStatus): number | undefined {
  const numbers: Partial<Record<typeof state, number>> = {
    established: isAtEof ? 8 : 1,
    'syn-sent': 2,
    'syn-received': 3,
    listening: 10,
  };
  return numbers[state];
}

/** Lists only the sockets that a process holds. */
function tcpSockets(kernel: Kernel, family: number): string {
  const hex = (value: number, digits: number) => value.toString(16).toUpperCase().padStart(digits, '0');
  const endpoint = ({ address, port }: { address: string; port: number }) =>
    `${addressBytes(address).swap32().toString('hex').toUpperCase()}:${hex(port, 4)}`;
  const noPeer = { address: family === AF_INET ? '0.0.0.0' : '::', port: 0 };
  const rows = [...kernel.get(TcpSockets).byId.values()].flatMap((socket) => {
    const { status, local, peer = noPeer } = socket.describe();
    const state = tcpState(status);
    if (socket.family !== family || state === undefined) return [];
    const queues = `${hex(status.unacknowledgedBytes, 8)}:${hex(status.unreadBytes, 8)}`;
    const inode = kernel.get(AnonymousInodes).numberOf(socket);
    return `${endpoint(local)} ${endpoint(peer)} ${hex(state, 2)} ${queues} 00:00000000 00000000 ${socket.uid} 0 ${inode} 1 0 100 0 0 10 0`;
  });
  const header = '  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode\n';
  return header + rows.map((row, slot) => `${`${slot}`.padStart(4)}: ${row}\n`).join('');
}
