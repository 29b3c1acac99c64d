/** Relays the events of watches, always in their order: at once, late, or never. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { splitLines } from '../../../schemas/encoding/split-lines.js';

/** Beyond this, a watch is ended, as the API server ends that of a slow client. */
const QUEUED_BYTES_MAX = 64 * 2 ** 20;
const EXPIRED = { kind: 'Status', apiVersion: 'v1', metadata: {}, status: 'Failure', reason: 'Expired', code: 410 };
const EXPIRED_EVENT = JSON.stringify({ type: 'ERROR', object: { ...EXPIRED, message: 'too old resource version' } });

const isBookmark = (line: string): boolean => line.startsWith('{"type":"BOOKMARK"');

export class WatchStreams {
  /** `type` is such as `deployments.apps`. */
  lagMsOf: (type: string) => number = () => 0;
  /** Called for each change that a watch reports, before any delay. */
  onChange: (type: string) => void = () => {};
  /** When a watch was last opened, by `performance.now()`. */
  openedMs: number | undefined;
  /** When the last event that was delayed is due. */
  dueMs = 0;
  readonly #open = new Set<ServerResponse>();
  #isStalled = false;
  #hasDropped = false;

  /** `upstream` has one JSON event per line. Resolves when the watch has ended. */
  async relay(type: string, upstream: IncomingMessage, response: ServerResponse): Promise<void> {
    this.#open.add(response);
    this.openedMs = performance.now();
    response.once('close', () => this.#open.delete(response));
    let [delivered, queuedBytes] = [Promise.resolve(), 0];
    const deliver = async (line: string, dueMs: number): Promise<void> => {
      if (dueMs > performance.now()) await sleep(dueMs - performance.now());
      queuedBytes -= line.length;
      if (!response.writableEnded) response.write(`${line}\n`);
    };
    for await (const line of splitLines(upstream.setEncoding('utf8'))) {
      if (this.#isStalled) {
        this.#hasDropped ||= !isBookmark(line);
        continue;
      }
      const dueMs = this.#schedule(type, line);
      queuedBytes += line.length;
      delivered = delivered.then(() => deliver(line, dueMs));
      if (queuedBytes + response.writableLength > QUEUED_BYTES_MAX) break;
    }
    await delivered;
    if (!this.#isStalled) response.end();
  }

  /** Drops all events until `expire`. */
  stall(): void {
    this.#isStalled = true;
  }

  /** Whether a change has been lost since `stall`. */
  get hasDropped(): boolean {
    return this.#hasDropped;
  }

  /** Ends every watch with 410, so that its client lists again. */
  expire(): void {
    for (const response of this.#open) if (!response.writableEnded) response.end(`${EXPIRED_EVENT}\n`);
    this.#isStalled = false;
  }

  #schedule(type: string, line: string): number {
    const lagMs = this.lagMsOf(type);
    const dueMs = performance.now() + lagMs;
    if (isBookmark(line)) return dueMs;
    this.onChange(type);
    if (lagMs > 0) this.dueMs = Math.max(this.dueMs, dueMs);
    return dueMs;
  }
}
