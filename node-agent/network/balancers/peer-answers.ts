/** Tests whether packets pass between an address of this machine and another node, in both directions. */
import { connect } from 'node:net';

/** Long enough for two lost packets. */
const TIMEOUT_MS = 4_000;

/** A refused connection is an answer too, so the port need not be open. Never rejects. */
export function peerAnswers(
  host: string,
  port: number,
  localAddress: string | undefined,
  timeoutMs = TIMEOUT_MS,
): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, localAddress, timeout: timeoutMs }).unref();
    const end = (isAnswered: boolean): void => {
      socket.destroy();
      resolve(isAnswered);
    };
    socket.on('connect', () => end(true));
    socket.on('timeout', () => end(false));
    socket.on('error', ({ code }: NodeJS.ErrnoException) => end(code === 'ECONNREFUSED'));
  });
}
