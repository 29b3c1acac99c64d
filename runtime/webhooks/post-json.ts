/** One HTTPS request to a webhook: JSON there, JSON back. */
import type { Bus } from '../../bus/bus.js';
import { parseJson } from '../../schemas/decoding/parse-json.js';
import type { Destination } from '../services/destination.js';
import { type HttpsAnswer, httpsCall } from '../services/https-call.js';
import { KeptConnections } from '../services/kept-connections.js';

/** Of an error page, which may be long, so much is told. */
const TOLD_BYTES_MAX = 2_048;

export interface WebhookRequest {
  /** As the configuration says. */
  readonly url: string;
  readonly to: Destination;
  /** Are tried in turn where `to` takes no connection. */
  readonly others?: readonly Destination[] | undefined;
  /** PEM; the machine's authorities where absent. */
  readonly caPem?: string | undefined;
  readonly timeoutMs: number;
  readonly answerBytesMax?: number | undefined;
}

/** Asks one server that an administrator has named, and answers its JSON. Rejects with an Error for all else. */
export type PostReview = (review: object, timeoutMs: number) => Promise<unknown>;

export type PostJson = (to: WebhookRequest, body: unknown) => Promise<unknown>;

/** Rejects with an Error in Go's words, as users of Kubernetes know them. */
export const postJsonOver =
  (bus: Pick<Bus, 'openStream'>, kept = new KeptConnections()): PostJson =>
  async ({ url, to, others, caPem, timeoutMs, answerBytesMax }, value) => {
    const body = Buffer.from(JSON.stringify(value));
    const headers = { 'content-type': 'application/json' };
    const limits = { timeoutMs, ...(answerBytesMax && { answerBytesMax }) };
    const way = { url, to, others, kept, tls: { ca: caPem } };
    const answer = await httpsCall(bus, { method: 'POST', ...way, headers, body, ...limits });
    if (answer.status < 200 || answer.status > 206) throw new Error(refusalOf(answer));
    try {
      return parseJson(answer.body).value;
    } catch {
      throw new Error('the answer is not JSON');
    }
  };

/** The words that Go's client has for an answer that is none. */
function refusalOf({ status, body }: HttpsAnswer): string {
  if (status === 404) return 'the server could not find the requested resource';
  const told = JSON.stringify(body.toString('utf8', 0, TOLD_BYTES_MAX).trim() || 'unknown');
  if (status >= 500) return `an error on the server (${told}) has prevented the request from succeeding`;
  return `the server responded with the status code ${status} but did not return more information`;
}
