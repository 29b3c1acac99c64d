/**
 * Sends a query to one upstream server. Each query uses its own socket, so that the source port is as hard to guess as
 * the id.
 */
import { createSocket } from 'node:dgram';
import { connect, isIPv6 } from 'node:net';
import { dnsLimits } from './dns-limits.js';
import type { Exchange } from './forwarder.js';
import { framed, messagesIn } from './tcp-frames.js';
import { isAnswerTo, isTruncated } from './upstream-query.js';
import type { UpstreamServer } from './upstream-servers.js';

/** Rejects if no response arrives within `upstreamMs` or the server's port is unreachable. */
export const exchange: Exchange = async (server, query, questionBytes) => {
  const signal = AbortSignal.timeout(dnsLimits.upstreamMs);
  const isAnswer = (message: Buffer) => isAnswerTo(query, questionBytes, message);
  const answer = await byUdp(server, query, isAnswer, signal);
  if (!isTruncated(answer)) return answer;
  return byTcp(server, query, isAnswer, signal).catch(() => answer);
};

type Accepts = (message: Buffer) => boolean;

async function byUdp({ address, port }: UpstreamServer, query: Buffer, isAnswer: Accepts, signal: AbortSignal) {
  const socket = createSocket(isIPv6(address) ? 'udp6' : 'udp4');
  const { promise, resolve, reject } = Promise.withResolvers<Buffer>();
  const giveUp = () => reject(new Error('the DNS query timed out'));
  signal.addEventListener('abort', giveUp);
  socket.on('error', reject);
  socket.on('message', (message) => void (isAnswer(message) && resolve(message)));
  socket.once('connect', () => socket.send(query));
  socket.connect(port, address);
  try {
    return await promise;
  } finally {
    signal.removeEventListener('abort', giveUp);
    socket.close();
  }
}

async function byTcp({ address, port }: UpstreamServer, query: Buffer, isAnswer: Accepts, signal: AbortSignal) {
  const socket = connect({ host: address, port, signal });
  try {
    socket.write(framed(query));
    for await (const message of messagesIn(socket)) if (isAnswer(message)) return message;
    throw new Error('the DNS server closed the connection without a response');
  } finally {
    socket.destroy();
  }
}
