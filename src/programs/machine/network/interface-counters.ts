/** The traffic of a machine's interfaces since its boot. Each simulated packet counts as one frame. */
import type { MachinePacket } from './packets.ts';

/** Ethernet and IPv4, then TCP with timestamps, or UDP. ICMP's header is as long as that of UDP. */
const headerBytes = { tcp: 14 + 20 + 32, udp: 14 + 20 + 8 };

export class FrameCounter {
  bytes = 0;
  packets = 0;

  add(packet: MachinePacket): void {
    this.addFrame('connection' in packet ? 'tcp' : 'udp', 'bytes' in packet ? packet.bytes.length : 0);
  }

  addFrame(protocol: 'tcp' | 'udp', payloadBytes: number): void {
    this.bytes += headerBytes[protocol] + payloadBytes;
    this.packets++;
  }
}

export class InterfaceCounters {
  readonly sent = new FrameCounter();
  readonly received = new FrameCounter();
  readonly loopback = new FrameCounter();
}
