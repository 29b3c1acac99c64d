/** Answers a gateway's query (schemas/messages/node-queries.ts) with one JSON document per line. */
import type { BusStream } from '../../bus/stream.js';
import { InternalError, NotFoundError, StatusError } from '../../schemas/errors.js';
import { streamChannel } from '../../schemas/messages/node-link.js';
import type { NodeQueryOpen } from '../../schemas/messages/node-queries.js';

/** Resolves when the gateway can take more. Rejects once it has closed the stream. */
export type SendReply = (items: readonly unknown[]) => Promise<void>;

/** `signal` aborts when the gateway has closed the stream, as it does at the query's deadline. */
export type NodeQueryHandler = (request: unknown, send: SendReply, signal: AbortSignal) => Promise<void>;

/** Never rejects; the stream is closed when it returns. */
export async function serveQuery(
  handlers: Readonly<Record<string, NodeQueryHandler | undefined>>,
  { name, request }: NodeQueryOpen,
  stream: BusStream,
): Promise<void> {
  const closed = new AbortController();
  void stream.closed.then(() => closed.abort(new Error('the gateway closed the query')));
  const send: SendReply = async (items) => {
    if (items.length === 0) return;
    await stream.write(streamChannel.data, Buffer.from(`${items.map((item) => JSON.stringify(item)).join('\n')}\n`));
  };
  try {
    const handler = Object.hasOwn(handlers, name) ? handlers[name] : undefined;
    // Agents from before queries existed respond with NotFound too.
    if (!handler) throw new NotFoundError({ group: '', resource: 'queries', name });
    await handler(request, send, closed.signal);
    stream.close();
  } catch (error) {
    stream.close(error instanceof StatusError ? error : new InternalError((error as Error).message));
  }
}
