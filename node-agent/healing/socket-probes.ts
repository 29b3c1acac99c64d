/** Probes other machines and their pods with TCP connections that carry no data. */
import { connect } from 'node:net';
import type { Clock } from '../../runtime/process/clock.js';
import { CONNECT_MS, type PodAnswer, type TcpProbes, type TcpTarget } from './site-network.js';

/** Other errors, such as a lack of file descriptors, say nothing about the neighbor. */
export const UNREACHABLE: readonly unknown[] = [
  'EHOSTUNREACH',
  'ENETUNREACH',
  'ENETDOWN',
  'EHOSTDOWN',
  'EADDRNOTAVAIL',
];

export class SocketProbes implements TcpProbes {
  constructor(private readonly clock: Clock) {}

  reaches({ address, port }: TcpTarget): Promise<boolean> {
    return new Promise((resolve) => {
      const socket = connect(port, address).unref();
      const timer = this.clock.after(CONNECT_MS, () => end(false));
      const end = (isReached: boolean): void => {
        timer.cancel();
        socket.destroy();
        resolve(isReached);
      };
      socket.on('connect', () => end(true));
      socket.on('error', ({ code }: NodeJS.ErrnoException) => end(!UNREACHABLE.includes(code)));
    });
  }

  /**
   * The kernel of a frozen machine still accepts connections. So the probe closes its half at once, to which a server
   * of any protocol reacts by closing the other.
   */
  probePod({ address, port }: TcpTarget): Promise<PodAnswer> {
    return new Promise((resolve) => {
      const socket = connect(port, address).unref().end();
      let isAccepted = false;
      const timer = this.clock.after(CONNECT_MS, () => end(isAccepted ? 'hangs' : 'silent'));
      const end = (answer: PodAnswer): void => {
        timer.cancel();
        socket.destroy();
        resolve(answer);
      };
      socket.on('connect', () => (isAccepted = true));
      socket.on('data', () => end('answers'));
      socket.on('end', () => end('answers'));
      socket.on('error', ({ code }: NodeJS.ErrnoException) => end(isAccepted ? 'answers' : answerOfError(code)));
    });
  }
}

function answerOfError(code: string | undefined): PodAnswer {
  if (code === 'ECONNRESET') return 'answers';
  return code === 'ECONNREFUSED' || UNREACHABLE.includes(code) ? 'refuses' : 'silent';
}
