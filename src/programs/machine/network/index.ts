/**
 * The network of programs. A run has one `Hosts`, its name service. A machine has one `NetworkStack` for each boot.
 *
 *     system call → stack → tcp → connection-table → simulated network → connection-table → tcp → socket → event
 *     system call → udp → simulated network → udp → udp-socket → event
 */
export { addressOf } from './addresses.ts';
export type { LinkState } from './connection-table.ts';
export { Hosts } from './hosts.ts';
export type { LinkMeter, Upload } from './link-meter.ts';
export { codec, type MachinePacket } from './packets.ts';
export { NetworkStack } from './stack.ts';
