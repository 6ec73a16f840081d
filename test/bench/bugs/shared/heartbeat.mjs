/** Extends the class of `ws`: a socket closes if the server's pings stop. */
export function withHeartbeat(WebSocket) {
  return class extends WebSocket {
    constructor(...parameters) {
      super(...parameters);
      const timer = setTimeout(() => this.terminate(), 12_000);
      this.on('ping', () => timer.refresh());
      this.on('message', () => timer.refresh());
      this.on('error', (error) => console.error(error.message));
      this.on('close', () => clearTimeout(timer));
    }
  };
}
