/** IP addresses. Each machine has one IPv4 address and loopback. IPv6 exists only on loopback. */
import type { NodeId } from '../../../contract/index.ts';
import type { Family } from './calls.ts';

/** The name server in /etc/resolv.conf. */
export const nameServerAddress = '127.0.0.53';

/** `10.0.0.7` for node 7. */
export function addressOf(node: NodeId): string {
  return `10.${(node >> 16) & 255}.${(node >> 8) & 255}.${node & 255}`;
}

export function isIpv6(address: string): boolean {
  return address.includes(':');
}

export function isWildcard(address: string): boolean {
  return address === '0.0.0.0' || address === '::';
}

export function isLoopback(address: string): boolean {
  return address.startsWith('127.') || address === '::1';
}

/** The loopback address of the same family. */
export function loopbackFor(address: string): string {
  return isIpv6(address) ? '::1' : '127.0.0.1';
}

/** An IPv6 socket sees IPv4 addresses as `::ffff:10.0.0.1`. */
export function mapIpv4(address: string, family: Family): string {
  return family === 'inet6' && !isIpv6(address) ? `::ffff:${address}` : address;
}

export function unmapIpv4(address: string): string {
  return address.replace(/^::ffff:(?=\d+\.)/, '');
}

/** Whether a socket that is bound to `bound` gets connections to `address`. Neither is IPv4-mapped. */
export function acceptsAddress(bound: string, address: string, ipv6Only = false): boolean {
  if (bound === '::') return isIpv6(address) || !ipv6Only;
  return bound === address || (bound === '0.0.0.0' && !isIpv6(address));
}
