/** The two network interfaces of a machine, and the requests of netdevice(7) that describe them. */
import { defined } from '../../../base/assert.ts';
import type { Call, Result } from '../kernel/call.ts';
import { fail } from '../kernel/errno.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { array, chars, encode, i32, i64, struct, u16 } from '../kernel/struct.ts';
import { addressBytes, encodeInet } from './addresses.ts';

const IFF_UP = 0x1;
const IFF_BROADCAST = 0x2;
const IFF_LOOPBACK = 0x8;
const IFF_RUNNING = 0x40;
const IFF_LOWER_UP = 0x10000;
const carrierFlags = IFF_RUNNING | IFF_LOWER_UP;
const ARPHRD_ETHER = 1;
const ARPHRD_LOOPBACK = 772;

const SIOCGIFNAME = 0x8910;
const SIOCGIFCONF = 0x8912;
const SIOCGIFFLAGS = 0x8913;
const SIOCGIFADDR = 0x8915;
const SIOCGIFBRDADDR = 0x8919;
const SIOCGIFNETMASK = 0x891b;
const SIOCGIFMTU = 0x8921;
const SIOCGIFHWADDR = 0x8927;
const SIOCGIFINDEX = 0x8933;

const ifreq = struct({ name: chars(16), value: chars(24) });
const ifconf = struct({ length: i32, address: i64 });

export interface NetworkInterface {
  readonly index: number;
  readonly name: string;
  readonly flags: number;
  readonly mtu: number;
  readonly hardwareType: number;
  readonly hardwareAddress: Buffer;
  /** The first is an IPv4 address with a prefix of 8 bits. */
  readonly addresses: readonly [string, ...string[]];
}

export function interfacesOf(
  { processSpec: { address }, machine }: Kernel,
  hasCarrier = machine.link.hasCarrier(),
): readonly [loopback: NetworkInterface, ethernet: NetworkInterface] {
  // Docker derives the MAC address from the IP address in the same way.
  const hardwareAddress = Buffer.of(0x02, 0x42, ...addressBytes(address));
  return [
    {
      index: 1,
      name: 'lo',
      flags: IFF_UP | IFF_LOOPBACK | carrierFlags,
      mtu: 65_536,
      hardwareType: ARPHRD_LOOPBACK,
      hardwareAddress: Buffer.alloc(hardwareAddress.length),
      addresses: ['127.0.0.1', '::1'],
    },
    {
      index: 2,
      name: 'eth0',
      flags: IFF_UP | IFF_BROADCAST | (hasCarrier ? carrierFlags : 0),
      mtu: 1500,
      hardwareType: ARPHRD_ETHER,
      hardwareAddress,
      addresses: [address],
    },
  ];
}

const properties: Readonly<Record<number, (device: NetworkInterface) => Buffer>> = {
  [SIOCGIFNAME]: ({ index }) => encode(i32, index),
  [SIOCGIFINDEX]: ({ index }) => encode(i32, index),
  [SIOCGIFFLAGS]: ({ flags }) => encode(u16, flags & ~IFF_LOWER_UP),
  [SIOCGIFMTU]: ({ mtu }) => encode(i32, mtu),
  [SIOCGIFADDR]: ({ addresses: [address] }) => encodeInet({ address, port: 0 }),
  [SIOCGIFNETMASK]: () => encodeInet({ address: '255.0.0.0', port: 0 }),
  [SIOCGIFBRDADDR]: ({ flags }) =>
    encodeInet({ address: flags & IFF_BROADCAST ? '10.255.255.255' : '0.0.0.0', port: 0 }),
  [SIOCGIFHWADDR]: ({ hardwareType, hardwareAddress }) => Buffer.concat([encode(u16, hardwareType), hardwareAddress]),
};

/** Undefined for other requests. */
export function interfaceIoctl(call: Call, request: number): Result | undefined {
  if (request === SIOCGIFCONF) return listInterfaces(call);
  const property = properties[request];
  if (property === undefined) return undefined;
  const given = call.memory.get(call.pointer(2), ifreq);
  const isRequested = ({ index, name }: NetworkInterface) =>
    request === SIOCGIFNAME ? index === i32.decode(given.value) : given.name.indexOf(`${name}\0`) === 0;
  const device = interfacesOf(call.kernel).find(isRequested) ?? fail('ENODEV');
  call.memory.set(call.pointer(2), ifreq, { name: device.name, value: property(device) });
  return 0;
}

function listInterfaces(call: Call): Result {
  const { address, length } = call.memory.get(call.pointer(2), ifconf);
  const all = interfacesOf(call.kernel).map((device) => ({
    name: device.name,
    value: defined(properties[SIOCGIFADDR], 'SIOCGIFADDR')(device),
  }));
  const listed = address === 0 ? all : all.slice(0, Math.floor(length / ifreq.size));
  if (address !== 0) call.memory.set(address, array(ifreq, listed.length), listed);
  call.memory.set(call.pointer(2), ifconf, { address, length: listed.length * ifreq.size });
  return 0;
}
