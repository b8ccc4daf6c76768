import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';

/** Exchanges newline-delimited JSON over TCP. Messages sent in one turn of the event loop share one write. */
export class Channel<Incoming, Outgoing> {
  private unsent = '';

  constructor(private readonly socket: Socket) {
    socket.setEncoding('utf8').setNoDelay();
  }

  onMessage(receive: (message: Incoming) => void): void {
    let partial = '';
    this.socket.on('data', (text: string) => {
      const lines = (partial + text).split('\n');
      partial = lines.pop() ?? '';
      for (const line of lines) receive(JSON.parse(line) as Incoming);
    });
  }

  send(message: Outgoing): void {
    if (this.unsent === '') setImmediate(() => this.flush());
    this.unsent += `${JSON.stringify(message)}\n`;
  }

  private flush(): void {
    this.socket.write(this.unsent);
    this.unsent = '';
  }
}

export async function connectChannel<Incoming, Outgoing>(url: string): Promise<Channel<Incoming, Outgoing>> {
  const { hostname, port } = new URL(url);
  const socket = connect({ host: hostname, port: Number(port) });
  await once(socket, 'connect');
  return new Channel(socket);
}

export function serveChannels<Incoming, Outgoing>(accept: (channel: Channel<Incoming, Outgoing>) => void): void {
  listen(createServer((socket) => accept(new Channel(socket))));
}

/** Listens on a free loopback port, prints that port for the benchmark, and exits when the benchmark disconnects. */
export function listen(server: Server): void {
  server.listen(0, '127.0.0.1', () => process.stdout.write(`${(server.address() as AddressInfo).port}\n`));
  process.on('disconnect', () => process.exit(0));
}
