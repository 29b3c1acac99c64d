/**
 * Watches of state that hosts do not announce. The gateway polls while a client watches, once for all clients of the
 * same query, and sends each client the differences from what it has.
 */
import type { Clock, Timer } from '../../../runtime/process/clock.js';
import { TooManyRequestsError } from '../../../schemas/errors.js';
import type { ApiResponse, ResponseSink } from '../../api-request.js';

type Poll = () => Promise<readonly { readonly id: string }[]>;

/** The JSON of each item, by ID. */
interface State {
  readonly items: ReadonlyMap<string, string>;
  readonly error?: string;
}

interface Client {
  readonly sink: ResponseSink;
  /** Undefined before the first line. */
  sent: State | undefined;
  sentMs: number;
}

interface Poller {
  readonly clients: Set<Client>;
  state: State | undefined;
  timer: Timer | undefined;
}

const POLL_MS = 500;
/** Each distinct query is a broadcast to all hosts at every poll. */
const QUERIES_MAX = 64;
const CLIENTS_MAX = 512;
/** Leaves most queries to other users. A dashboard tab has two watches. */
const CLIENTS_PER_USER_MAX = 24;
/** Load balancers close connections that are silent for a minute. */
const KEEP_ALIVE_MS = 25_000;
/** As with other watches, a client must then connect, and so authenticate, again. */
const LIFETIME_MS = 30 * 60_000;
const HEADERS = { 'content-type': 'application/x-ndjson', 'x-content-type-options': 'nosniff' };

export class PolledStreams {
  readonly #pollers = new Map<string, Poller>();
  readonly #users = new Map<Client, string>();

  constructor(private readonly clock: Clock) {}

  /** Responds with lines of `Differences`. Throws TooManyRequestsError. */
  respond(user: string, query: string, poll: Poll): ApiResponse {
    if (this.#isFull(user, query)) throw new TooManyRequestsError('too many clients are watching hosts and actors');
    return { status: 200, headers: { ...HEADERS }, run: (sink) => this.#add(user, query, poll, sink) };
  }

  #isFull(user: string, query: string): boolean {
    if ([...this.#users.values()].filter((name) => name === user).length >= CLIENTS_PER_USER_MAX) return true;
    return this.#users.size >= CLIENTS_MAX || (!this.#pollers.has(query) && this.#pollers.size >= QUERIES_MAX);
  }

  #add(user: string, query: string, poll: Poll, sink: ResponseSink): void {
    if (this.#isFull(user, query)) return sink.abort();
    const running = this.#pollers.get(query);
    const poller: Poller = running ?? { clients: new Set(), state: undefined, timer: undefined };
    const client: Client = { sink, sent: undefined, sentMs: 0 };
    this.#pollers.set(query, poller);
    poller.clients.add(client);
    this.#users.set(client, user);
    const lifetime = this.clock.after(LIFETIME_MS, () => (sink.queuedBytes > 0 ? sink.abort() : sink.end()));
    sink.onClose(() => {
      lifetime.cancel();
      this.#users.delete(client);
      poller.clients.delete(client);
      if (poller.clients.size > 0) return;
      poller.timer?.cancel();
      this.#pollers.delete(query);
    });
    if (poller.state) this.#send(client, poller.state);
    if (!running && poller.clients.size > 0) void this.#poll(poller, poll);
  }

  async #poll(poller: Poller, poll: Poll): Promise<void> {
    const state = await poll().then(
      (items): State => ({ items: new Map(items.map((item) => [item.id, JSON.stringify(item)])) }),
      (error: Error): State => ({ items: poller.state?.items ?? new Map(), error: error.message }),
    );
    poller.state = state;
    for (const client of poller.clients) this.#send(client, state);
    if (poller.clients.size > 0) poller.timer = this.clock.after(POLL_MS, () => void this.#poll(poller, poll));
  }

  /** A client that does not keep up skips states, so at most one line is queued for it. */
  #send(client: Client, state: State): void {
    const { sink, sent } = client;
    if (sent && sink.queuedBytes > 0) return;
    const put = [...state.items].flatMap(([id, json]) => (sent?.items.get(id) === json ? [] : [json]));
    const remove = [...(sent?.items.keys() ?? [])].filter((id) => !state.items.has(id));
    const isSame = sent && put.length + remove.length === 0 && sent.error === state.error;
    const nowMs = this.clock.monotonic();
    if (isSame && nowMs - client.sentMs < KEEP_ALIVE_MS) return;
    const error = state.error === undefined ? '' : `,"error":${JSON.stringify(state.error)}`;
    sink.write(Buffer.from(isSame ? '\n' : `{"put":[${put.join(',')}],"remove":${JSON.stringify(remove)}${error}}\n`));
    client.sent = state;
    client.sentMs = nowMs;
  }
}
