/** Opens a TCP connection to the first address of a name that responds. */
import dns from 'node:dns';
import { connect, type Socket } from 'node:net';
import type { Endpoint } from './proxy.js';

export interface TcpOptions {
  /** Aborts the attempt. It has no effect on the established connection. */
  readonly signal: AbortSignal;
  /** The limit for the lookup and the TCP handshake alone, so that an unreachable server is skipped early. */
  readonly tcpTimeoutMs?: number | undefined;
}

/** Enough for several lost SYNs at a round trip of three seconds. */
const TCP_TIMEOUT_MS = 10_000;
/** Each address's head start, as in RFC 8305. */
const NEXT_ADDRESS_MS = 250;

export const timedOut = (): Error => Object.assign(new Error('connection timed out'), { code: 'ETIMEDOUT' });

/**
 * Attempts overlap. Node's own selection abandons an address when it tries the next, so it either fails on a slow link
 * or waits long for a dead address. If all fail, this rejects with the first address's error.
 */
export function dialTcp({ hostname, port }: Endpoint, options: Partial<TcpOptions>): Promise<Socket> {
  const { signal, tcpTimeoutMs = TCP_TIMEOUT_MS } = options;
  if (signal?.aborted) return Promise.reject(timedOut());
  if (!hostname || !Number.isInteger(port) || port < 0 || port > 65_535)
    return Promise.reject(new Error(`invalid address ${hostname}:${port}`));
  return new Promise((resolve, reject) => {
    const attempts: Socket[] = [];
    let headStart: NodeJS.Timeout | undefined;
    let isSettled = false;
    const settle = (result: Socket | Error): void => {
      if (isSettled) return;
      isSettled = true;
      clearTimeout(headStart);
      clearTimeout(deadline);
      signal?.removeEventListener('abort', giveUp);
      for (const socket of attempts) if (socket !== result) socket.destroy();
      if (result instanceof Error) reject(result);
      else resolve(result);
    };
    const tryNext = (addresses: readonly dns.LookupAddress[]): void => {
      clearTimeout(headStart);
      if (isSettled) return;
      const host = addresses[attempts.length]?.address;
      if (host !== undefined) {
        const socket: Socket = connect({ host, port, noDelay: true }, () => settle(socket));
        attempts.push(socket.on('error', () => tryNext(addresses)));
        headStart = setTimeout(tryNext, NEXT_ADDRESS_MS, addresses);
      } else if (attempts.every(({ errored }) => errored))
        settle(attempts[0]?.errored ?? new Error(`${hostname} has no address`));
    };
    const giveUp = (): void => settle(timedOut());
    const deadline = setTimeout(giveUp, tcpTimeoutMs);
    signal?.addEventListener('abort', giveUp);
    dns.lookup(hostname, { all: true, hints: dns.ADDRCONFIG }, (error, all) => (error ? settle(error) : tryNext(all)));
  });
}
