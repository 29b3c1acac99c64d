/**
 * Streams the cluster's facts and a worker's settings over one long-lived response, as lines of JSON. It is for workers
 * on metered links, where the TLS handshake of each poll would cost more than all their other traffic.
 */
import { hash } from 'node:crypto';
import type { ServerResponse } from 'node:http';
import type { Clock } from '../../runtime/process/clock.js';
import type { WorkerUpdate } from './join-messages.js';

/** An idle stream carries an empty line this often. Many proxies and load balancers time out after a minute. */
export const KEEP_ALIVE_MS = 55_000;
/** The interval for a request with this header. NAT gateways commonly keep an idle TCP connection for four minutes. */
export const RARE_KEEP_ALIVE = { header: 'troupe-rare-keep-alive', ms: 230_000 } as const;
export const UPDATE_STREAMS_MAX = 10_000;
/** A stream whose worker has vanished lasts until TCP gives up, so a machine may have a few. */
const STREAMS_PER_MACHINE_MAX = 2;

interface Stream {
  readonly response: ServerResponse;
  /** The hash of the last update. */
  sent?: string;
}

export class UpdateFeed {
  readonly #streams = new Map<string, readonly Stream[]>();
  #count = 0;

  constructor(
    /** Reads the current state once. The result returns undefined for a machine that is not in the cluster. */
    private readonly snapshot: () => (machine: string) => WorkerUpdate | undefined,
    private readonly clock: Clock,
  ) {}

  /** Sends the current state at once. Responds with 404 for an unknown machine, and with 503 at the limit. */
  serve(machine: string, response: ServerResponse): void {
    const update = this.snapshot()(machine);
    if (!update || this.#count >= UPDATE_STREAMS_MAX) return void response.writeHead(update ? 503 : 404).end();
    const stream: Stream = { response };
    const all = [...(this.#streams.get(machine) ?? []), stream];
    for (const oldest of all.slice(0, -STREAMS_PER_MACHINE_MAX)) oldest.response.destroy();
    this.#streams.set(machine, all);
    this.#count++;
    const intervalMs = RARE_KEEP_ALIVE.header in response.req.headers ? RARE_KEEP_ALIVE.ms : KEEP_ALIVE_MS;
    const keepAlive = () => {
      response.write('\n');
      timer = this.clock.after(intervalMs, keepAlive);
    };
    let timer = this.clock.after(intervalMs, keepAlive);
    response.once('close', () => {
      timer.cancel();
      this.#count--;
      const others = this.#streams.get(machine)!.filter((other) => other !== stream);
      if (others.length > 0) this.#streams.set(machine, others);
      else this.#streams.delete(machine);
    });
    response.writeHead(200, { 'content-type': 'application/x-ndjson' });
    send(stream, update);
  }

  /** Sends an update to each worker for which something has changed. */
  notify(): void {
    if (this.#count === 0) return;
    const updateOf = this.snapshot();
    for (const [machine, streams] of this.#streams) {
      const update = updateOf(machine);
      for (const stream of streams) send(stream, update);
    }
  }
}

/** Closes the stream of a removed machine, and of one that does not read. */
function send(stream: Stream, update: WorkerUpdate | undefined): void {
  if (!update || stream.response.writableNeedDrain) return void stream.response.destroy();
  const line = `${JSON.stringify(update)}\n`;
  const digest = hash('sha256', line);
  if (digest !== stream.sent) stream.response.write(line);
  stream.sent = digest;
}
