/** Clients that repeatedly request the same page, each on its own keep-alive connection. */
import { connect } from 'node:net';

export interface PageLoad {
  readonly answers: number;
  readonly seconds: number;
  readonly latenciesMs: number[];
}

/** Rejects if a response differs in length from the first, as an error response would. */
export async function requestPages(port: number, host: string, clients: number, forMs: number): Promise<PageLoad> {
  const request = `GET /cart HTTP/1.1\r\nHost: ${host}\r\nUser-Agent: bench\r\n\r\n`;
  const latenciesMs: number[] = [];
  const startMs = performance.now();
  await Promise.all(Array.from({ length: clients }, () => client(port, request, startMs + forMs, latenciesMs)));
  return { answers: latenciesMs.length, seconds: (performance.now() - startMs) / 1_000, latenciesMs };
}

function client(port: number, request: string, untilMs: number, latenciesMs: number[]): Promise<void> {
  const { promise, resolve, reject } = Promise.withResolvers<void>();
  const socket = connect(port, '127.0.0.1').setNoDelay();
  let [bytes, length, sentMs] = [0, 0, 0];
  const ask = () => {
    [bytes, sentMs] = [0, performance.now()];
    socket.write(request);
  };
  socket.on('connect', ask).on('error', reject);
  socket.on('close', () => reject(new Error('the connection was closed')));
  socket.on('data', (data) => {
    length ||= lengthOf(data.toString('latin1'));
    bytes += data.length;
    if (bytes < length) return;
    if (bytes > length) return reject(new Error('a response is longer than the first one'));
    const nowMs = performance.now();
    latenciesMs.push(nowMs - sentMs);
    if (nowMs < untilMs) return ask();
    resolve();
    socket.destroy();
  });
  return promise;
}

/** Computes the length of the whole response from its first packet. */
function lengthOf(text: string): number {
  const head = text.indexOf('\r\n\r\n') + 4;
  const [, body] = /^HTTP\/1\.1 200 [^]*\r\ncontent-length: (\d+)\r\n/i.exec(text) ?? [];
  if (head < 4 || body === undefined) throw new Error(`unexpected response: ${text.slice(0, 200)}`);
  return head + Number(body);
}
