/** Takes one sample of an HTTP check. */
import http, { type IncomingMessage } from 'node:http';
import https from 'node:https';
import type { ClusterClient } from '../../client/cluster-client.js';
import type { HttpCheck } from './parse-checks.js';

const bodyLengthMax = 1_000_000;

/** Resolves with the reason if the response is not the expected one. Rejects if there is no response. */
export async function sampleHttp(
  { target, status, contains, timeoutMs }: HttpCheck & { readonly timeoutMs: number },
  client: Pick<ClusterClient, 'open'>,
  namespace: string,
): Promise<string | undefined> {
  const response = await ('url' in target
    ? get(target.url, timeoutMs)
    : client.open(
        'GET',
        `/api/v1/namespaces/${namespace}/services/${target.service}/proxy${target.path}`,
        { accept: '*/*' },
        timeoutMs,
      ));
  const timer = setTimeout(() => response.destroy(new Error('the response did not finish in time')), timeoutMs);
  try {
    const code = response.statusCode ?? 0;
    if (status === undefined ? code >= 400 : code !== status) return `the response had status ${code}`;
    if (contains === undefined || (await isInBody(response, contains))) return undefined;
    return `the response did not contain ${JSON.stringify(contains)}`;
  } finally {
    clearTimeout(timer);
    response.destroy();
  }
}

/** Opens a new connection, so that samples reach all of the application's pods. Redirects are not followed. */
function get(url: string, timeoutMs: number): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    const options = { agent: false, signal: AbortSignal.timeout(timeoutMs) };
    (url.startsWith('https:') ? https : http).get(url, options, resolve).on('error', reject);
  });
}

async function isInBody(response: IncomingMessage, wanted: string): Promise<boolean> {
  let body = '';
  for await (const chunk of response.setEncoding('utf8')) {
    body += chunk as string;
    if (body.includes(wanted)) return true;
    if (body.length > bodyLengthMax) break;
  }
  return false;
}
