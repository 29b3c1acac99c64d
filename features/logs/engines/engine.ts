/** The port through which engines' protocols send HTTP requests, and what they share. */
import type { Delivered, LogBatch, SendResult, SinkFailure } from '../../../schemas/log-sinks/log-batch.js';
import type { HttpsResponse } from '../../../runtime/services/https-call.js';

export interface EngineRequest {
  readonly method: 'GET' | 'PUT' | 'POST';
  readonly url: string;
  readonly body?: { readonly type: string; readonly bytes: Buffer };
}

/** Rejects with an Error if no response arrives. */
export type EngineHttp = (request: EngineRequest) => Promise<HttpsResponse>;

export interface Engine {
  /** Safe to repeat. Never rejects. A batch without lines checks the connection and the credentials. */
  send(batch: LogBatch): Promise<SendResult>;
}

/** Thrown inside an engine's client to fail the batch. */
export class SinkError extends Error {
  constructor(
    readonly reason: SinkFailure['reason'],
    message: string,
  ) {
    super(message);
  }
}

const MESSAGE_LENGTH_MAX = 400;

/** Makes text from an engine fit for a status: one short line without control characters. */
export const toExcerpt = (text: string): string =>
  text
    .slice(0, MESSAGE_LENGTH_MAX)
    .toWellFormed()
    .replace(/[\p{C}\s\ufffd]+/gu, ' ')
    .trim();

export function toFailure(error: unknown): SinkFailure {
  const reason = error instanceof SinkError ? error.reason : 'Unreachable';
  return { kind: 'failed', reason, message: toExcerpt((error as Error).message) };
}

export function statusError(operation: string, status: number, detail: string): SinkError {
  const reason = status === 401 || status === 403 ? 'Unauthorized' : status === 429 ? 'Throttled' : 'EngineError';
  return new SinkError(reason, `${operation} failed with status ${status}${detail && `: ${detail}`}`);
}

export const bodyText = ({ body }: HttpsResponse): string => body.toString('utf8', 0, MESSAGE_LENGTH_MAX);

export const nothingDelivered: Delivered = { kind: 'delivered', lines: 0, simplified: 0, rejected: 0 };

export const addResults = (a: Delivered, b: Partial<Delivered>): Delivered => ({
  kind: 'delivered',
  lines: a.lines + (b.lines ?? 0),
  simplified: a.simplified + (b.simplified ?? 0),
  rejected: a.rejected + (b.rejected ?? 0),
  lastRejection: b.lastRejection ?? a.lastRejection,
});

/** Sends each half in turn. A single item is rejected as too large (status 413). */
export async function sendHalves<T>(
  items: readonly T[],
  send: (half: readonly T[]) => Promise<Delivered>,
): Promise<Delivered> {
  if (items.length <= 1)
    return { ...nothingDelivered, rejected: items.length, lastRejection: 'a line exceeds the size limit (status 413)' };
  const middle = items.length >> 1;
  return addResults(await send(items.slice(0, middle)), await send(items.slice(middle)));
}
