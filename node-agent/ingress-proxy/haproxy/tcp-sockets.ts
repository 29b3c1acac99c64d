/** The port for this machine's TCP connections to endpoints. An endpoint is written as in `ProxyServer.place`. */
import { connect } from 'node:net';
import { runExecutable } from '../../network/executables.js';

export interface TcpConnection {
  readonly local: string;
  readonly endpoint: string;
}

export interface TcpSockets {
  /** Lists the connections whose request or handshake has timed out at least once, and is still unacknowledged. */
  listStalled(): Promise<readonly TcpConnection[]>;
  /** Whether the endpoint's kernel accepts or refuses a new connection before the signal aborts. */
  answers(endpoint: string, signal: AbortSignal): Promise<boolean>;
  /** Makes the connections fail as if they had been reset. Rejects if the kernel does not allow it. */
  abort(connections: readonly TcpConnection[]): Promise<void>;
}

const LISTING = ['--no-header', '--numeric', '--tcp', '--options', 'state', 'established', 'state', 'syn-sent'];
/** The kernel's socket filters are limited to 64 kB. */
const FILTER_CONNECTIONS_MAX = 200;
/** The retransmission timer, with its count. A peer that merely does not read starts the `persist` timer instead. */
const RETRANSMITTING = /^timer:\(on,[^,]*,[1-9]/;

function stalledIn(listed: string): TcpConnection[] {
  return listed.split('\n').flatMap((line) => {
    const [, , , local, endpoint, timer = ''] = line.split(/\s+/);
    return local && endpoint && RETRANSMITTING.test(timer) ? [{ local, endpoint }] : [];
  });
}

export class KernelTcpSockets implements TcpSockets {
  async listStalled(): Promise<readonly TcpConnection[]> {
    return stalledIn(await runExecutable('ss', LISTING));
  }

  answers(endpoint: string, signal: AbortSignal): Promise<boolean> {
    const colon = endpoint.lastIndexOf(':');
    const host = endpoint.slice(0, colon).replace(/^\[|]$/g, '');
    const socket = connect({ host, port: Number(endpoint.slice(colon + 1)), signal });
    return new Promise<boolean>((resolve) => {
      socket.on('connect', () => resolve(true));
      socket.on('error', ({ code }: NodeJS.ErrnoException) => resolve(code === 'ECONNREFUSED'));
    }).finally(() => socket.destroy());
  }

  async abort(connections: readonly TcpConnection[]): Promise<void> {
    for (let start = 0; start < connections.length; start += FILTER_CONNECTIONS_MAX) {
      const some = connections.slice(start, start + FILTER_CONNECTIONS_MAX);
      const filter = some.map(({ local, endpoint }) => `( src ${local} and dst ${endpoint} )`).join(' or ');
      const closed = await runExecutable('ss', ['--kill', ...LISTING, filter]);
      // `ss` exits with 0 even if it could not close a socket.
      if (closed.trim() === '' && (await runExecutable('ss', [...LISTING, filter])).trim() !== '')
        throw new Error('ss --kill had no effect; it needs root and a kernel with CONFIG_INET_DIAG_DESTROY');
    }
  }
}
