/** Posts JSON to a webhook over HTTPS and parses the JSON response. */
import type { Bus } from '../../bus/bus.js';
import { parseJson } from '../../schemas/encoding/parse-json.js';
import type { Destination } from '../services/destination.js';
import { type HttpsResponse, httpsCall } from '../services/https-call.js';
import { ConnectionPool } from '../services/connection-pool.js';

/** How much of an error response's body is included in the error message. */
const ERROR_BODY_BYTES_MAX = 2_048;

export interface WebhookRequest {
  /** The configured URL. */
  readonly url: string;
  /** Absent for a webhook that is configured by URL. */
  readonly to?: Destination;
  /** Fallbacks that are tried in order if connecting to `to` fails. */
  readonly others?: readonly Destination[] | undefined;
  /** The PEM-encoded CA bundle. If absent, the system's root CAs are used. */
  readonly caPem?: string | undefined;
  readonly timeoutMs: number;
  readonly responseBytesMax?: number | undefined;
}

/**
 * Posts a review to a server that an administrator configured, and returns its JSON response. Rejects with an Error on
 * any failure.
 */
export type PostReview = (review: object, timeoutMs: number) => Promise<unknown>;

export type PostJson = (to: WebhookRequest, body: unknown) => Promise<unknown>;

/** Creates a PostJson function. Its errors are worded like those of Kubernetes' Go client. */
export const createPostJson =
  (bus: Pick<Bus, 'openStream'>, pool = new ConnectionPool()): PostJson =>
  async ({ url, to, others, caPem, timeoutMs, responseBytesMax }, value) => {
    const body = Buffer.from(JSON.stringify(value));
    const headers = { 'content-type': 'application/json' };
    const limits = { timeoutMs, ...(responseBytesMax && { responseBytesMax }) };
    const connection = { url, to, others, pool, tls: { ca: caPem } };
    const answer = await httpsCall(bus, { method: 'POST', ...connection, headers, body, ...limits });
    if (answer.status < 200 || answer.status > 206) throw new Error(describeFailure(answer));
    try {
      return parseJson(answer.body).value;
    } catch {
      throw new Error('the response is not JSON');
    }
  };

/** Returns the message that Kubernetes' Go client gives for an unsuccessful response. */
function describeFailure({ status, body }: HttpsResponse): string {
  if (status === 404) return 'the server could not find the requested resource';
  const excerpt = JSON.stringify(body.toString('utf8', 0, ERROR_BODY_BYTES_MAX).trim() || 'unknown');
  if (status >= 500) return `an error on the server (${excerpt}) has prevented the request from succeeding`;
  return `the server responded with the status code ${status} but did not return more information`;
}
