/** Posts JSON to a webhook that a kubeconfig describes: audit events, and token, access and image reviews. */
import { callUrl } from '../../runtime/services/https-call.js';
import type { PostReview } from '../../runtime/webhooks/post-json.js';
import { parseJson } from '../../schemas/encoding/parse-json.js';
import { readWebhookConnection } from './webhook-connection.js';

const ANSWER_BYTES_MAX = 1_048_576;

/** `schemes` lists the allowed URL schemes. Throws an Error that says what the kubeconfig lacks. */
export function createWebhookPoster(
  kubeconfig: string,
  schemes: readonly string[] = ['https:'],
): (body: Buffer, timeoutMs: number) => Promise<Buffer> {
  const { url, proxyUrl, tls, token, login, impersonation } = readWebhookConnection(kubeconfig, schemes);
  const headers = {
    'content-type': 'application/json',
    ...impersonation.headers,
    ...(login && { authorization: `Basic ${Buffer.from(`${login.username}:${login.password}`).toString('base64')}` }),
    ...(token && { authorization: `Bearer ${token}` }),
  };
  return async (body, timeoutMs) => {
    const limits = { timeoutMs, responseBytesMax: ANSWER_BYTES_MAX };
    const answer = await callUrl({ method: 'POST', url, proxyUrl, tls, headers, body, ...limits });
    if (answer.status < 200 || answer.status > 299) throw new Error(`Post "${url}": status ${answer.status}`);
    return answer.body;
  };
}

/** Throws an Error that says what the kubeconfig lacks. */
export function createReviewPoster(kubeconfig: string): PostReview {
  const post = createWebhookPoster(kubeconfig);
  return async (review, timeoutMs) => parseJson(await post(Buffer.from(JSON.stringify(review)), timeoutMs)).value;
}
