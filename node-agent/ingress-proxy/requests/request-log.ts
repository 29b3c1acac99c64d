/** Consumes the ingress proxy's access log: counts its requests and writes it to a file. */
import { open } from 'node:fs/promises';
import { RequestPipe } from './request-pipe.js';
import { RequestCounts } from './request-counts.js';
import type { SeenRequest } from './request-line.js';

/** The log's destination. It accepts complete lines, and bounds its own size on disk. */
export interface LogDestination {
  readonly file: string;
  open(): Promise<{ write(lines: string): Promise<void>; close(): Promise<void> }>;
}

/** HAProxy's own messages during a reload. */
const OWN_LINES = /^Proxy .* stopped .*\n/gm;
const TAIL_BYTES_MAX = 1_000_000;

export class RequestLog {
  readonly counts: RequestCounts;
  readonly #pipe: RequestPipe;
  #writer: ReturnType<LogDestination['open']> | undefined;

  /** `directory` is HAProxy's directory. */
  constructor(
    directory: string,
    private readonly destination: LogDestination,
    onRequest: (request: SeenRequest) => void,
  ) {
    this.counts = new RequestCounts(onRequest);
    this.#pipe = new RequestPipe(directory, (lines) => void this.#take(lines));
  }

  /** Reads the log for as long as HAProxy runs. Idempotent. */
  read(): void {
    this.#pipe.read();
  }

  async stop(): Promise<void> {
    this.#pipe.stop();
    await (await this.#writer?.catch(() => undefined))?.close();
  }

  /** Returns the last lines, up to the size limit of a response. */
  async tail(lines: number): Promise<string> {
    const file = await open(this.destination.file).catch(() => undefined);
    if (!file) return '';
    try {
      const { size } = await file.stat();
      const start = Math.max(0, size - TAIL_BYTES_MAX);
      const { buffer, bytesRead } = await file.read(Buffer.alloc(size - start), 0, size - start, start);
      const all = buffer.toString('latin1', 0, bytesRead).split('\n').slice(0, -1);
      return all
        .slice(start > 0 ? 1 : 0)
        .slice(-lines)
        .map((line) => `${line}\n`)
        .join('');
    } finally {
      await file.close();
    }
  }

  async #take(text: string): Promise<void> {
    const lines = text.includes('Proxy ') ? text.replaceAll(OWN_LINES, '') : text;
    if (lines === '') return;
    this.counts.record(lines);
    this.#writer ??= this.destination.open();
    await (await this.#writer.catch(() => undefined))?.write(lines);
  }
}
