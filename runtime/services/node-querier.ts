/** Sends a query to nodes, a bounded number at a time, and reports those that did not answer it. */
import { AskTimeoutError, type Bus, NoResponderError } from '../../bus/bus.js';
import type { BusStream } from '../../bus/stream.js';
import { nodeStreamSubject } from '../../bus/subjects.js';
import type { Clock } from '../process/clock.js';
import { StatusError } from '../../schemas/errors.js';
import type { NodeFailure, NodeQueryOpen } from '../../schemas/messages/node-queries.js';

export interface NodeQuery<Item> {
  /** The name of the handler on the node. */
  readonly name: string;
  /** Called when the node's turn comes, so that it can use earlier replies. */
  request(node: string): unknown;
  /** Nodes are not trusted: check the items. If it throws, the node counts as failed. The node waits for it. */
  receive(node: string, items: readonly Item[]): void | Promise<void>;
  /** Ends the query early, for example when the client has disconnected. */
  readonly signal?: AbortSignal | undefined;
}

/** One JSON document per line. */
export interface QueryReply extends Pick<BusStream, 'close' | 'closed'> {
  readonly frames: AsyncIterable<{ readonly data: Uint8Array }>;
}

/** Each open stream may buffer a send window and an unfinished line. */
const CONCURRENT_NODES_MAX = 128;
/** A line of 1 MiB grows sixfold if JSON must escape all of it. */
const ITEM_BYTES_MAX = 8 * 1024 ** 2;
const MESSAGE_LENGTH_MAX = 300;
const NEWLINE = 10;

export class NodeQuerier {
  constructor(
    private readonly bus: Pick<Bus, 'openStream'>,
    private readonly clock: Clock,
  ) {}

  /** Resolves when all nodes have answered or `timeoutMs` has passed, with the failures sorted by node. Never rejects. */
  async queryAll<Item>(nodes: readonly string[], query: NodeQuery<Item>, timeoutMs: number): Promise<NodeFailure[]> {
    const deadline = new AbortController();
    const timer = this.clock.after(timeoutMs, () => deadline.abort());
    const failures: NodeFailure[] = [];
    const waiting = nodes.values();
    const work = async () => {
      // One signal per worker keeps the number of listeners on each small.
      const signal = AbortSignal.any(query.signal ? [deadline.signal, query.signal] : [deadline.signal]);
      for (const node of waiting) {
        const failure = await this.query(node, { ...query, signal });
        if (failure) failures.push(failure);
      }
    };
    await Promise.all(Array.from({ length: Math.min(nodes.length, CONCURRENT_NODES_MAX) }, work));
    timer.cancel();
    return failures.sort((a, b) => (a.node < b.node ? -1 : 1));
  }

  /** Queries one node, until it has answered or the query's signal aborts. Never rejects. */
  async query<Item>(node: string, query: NodeQuery<Item>): Promise<NodeFailure | undefined> {
    const { signal } = query;
    const late: NodeFailure = { node, reason: 'Timeout', message: 'the node did not finish before the deadline' };
    if (signal?.aborted) return late;
    const aborted = Promise.withResolvers<NodeFailure>();
    const onAbort = () => aborted.resolve(late);
    signal?.addEventListener('abort', onAbort);
    const opening = this.open(node, query);
    const answered = opening.then((stream) => receiveAll(node, stream, query));
    const failure = await Promise.race([answered.catch((error: Error) => failureOf(node, error)), aborted.promise]);
    signal?.removeEventListener('abort', onAbort);
    opening.then((stream) => stream.close()).catch(() => {});
    return failure;
  }

  protected open<Item>(node: string, query: NodeQuery<Item>): Promise<QueryReply> {
    const open: NodeQueryOpen = { kind: 'query', name: query.name, request: query.request(node) };
    return this.bus.openStream(nodeStreamSubject(node), open);
  }
}

async function receiveAll<Item>(node: string, stream: QueryReply, query: NodeQuery<Item>): Promise<undefined> {
  let pieces: Uint8Array[] = [];
  let bytes = 0;
  for await (const { data } of stream.frames) {
    if (query.signal?.aborted) return;
    const end = data.lastIndexOf(NEWLINE);
    if (end >= 0) {
      const lines = Buffer.concat([...pieces, data.subarray(0, end)])
        .toString()
        .split('\n');
      [pieces, bytes] = [[], 0];
      await query.receive(
        node,
        lines.filter(Boolean).map((line) => JSON.parse(line) as Item),
      );
    }
    pieces.push(data.subarray(end + 1));
    bytes += data.length - end - 1;
    if (bytes > ITEM_BYTES_MAX) throw new Error('the node sent an item that is too large');
  }
  const error = await stream.closed;
  if (error) throw error;
}

function failureOf(node: string, error: Error): NodeFailure {
  if (error instanceof NoResponderError || error instanceof AskTimeoutError)
    return { node, reason: 'Unreachable', message: 'the node is unreachable' };
  if (error instanceof StatusError && error.toStatus().code === 404)
    return { node, reason: 'Unsupported', message: "the node's agent does not support this query; upgrade it" };
  return { node, reason: 'Error', message: error.message.slice(0, MESSAGE_LENGTH_MAX) };
}
