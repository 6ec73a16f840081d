/** Replaces the bindings of `net`, `dgram`, `dns`, `tls` and `http` with simulated sockets. `fetch` builds on these. */
import { subscribe } from '../event-loop.ts';
import { BuiltinModule, beforeBuiltinLoads, binding, internal, replace } from '../system.ts';
import { installDns } from './dns.ts';
import { installHttpConnections } from './http-connections.ts';
import { installHttpParser } from './http-parser.ts';
import { installHttp2 } from './http2.ts';
import { Pipe } from './pipe.ts';
import { dispatchSocketEvent } from './socket-handle.ts';
import { TCP } from './tcp.ts';
import { installTls } from './tls.ts';
import { dispatchUdpEvent, UDP } from './udp.ts';

export function installNetwork(): void {
  if (BuiltinModule.map.get('net').loaded) throw new Error('net has loaded before the sockets are installed');
  replace(binding('tcp_wrap'), { TCP });
  replace(binding('pipe_wrap'), { Pipe });
  replace(binding('udp_wrap'), { UDP });
  subscribe('socket', (event) => {
    dispatchSocketEvent(event);
    dispatchUdpEvent(event);
  });
  skipIPv6Pattern();
  installDns();
  beforeBuiltinLoads('_http_common', installHttpParser);
  beforeBuiltinLoads('_http_common', installHttpConnections);
  beforeBuiltinLoads('internal/tls/wrap', installTls);
  beforeBuiltinLoads('internal/http2/core', installHttp2);
}

/** V8 takes 10 ms to compile Node's pattern for IPv6, in each process that connects to a host name. */
function skipIPv6Pattern(): void {
  const addresses = internal('internal/net');
  const { isIPv4, isIPv6: matchesIPv6 } = addresses;
  const isIPv6 = (text: unknown) => `${text}`.includes(':') && (text === '::' || matchesIPv6(text));
  const isIP = (text: unknown) => (isIPv4(text) ? 4 : Number(isIPv6(text)) * 6);
  replace(addresses, { isIP, isIPv6 });
}
