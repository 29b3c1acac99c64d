/** A client that keeps its connections open, and has the same identity on both servers. */
import { readFileSync } from 'node:fs';
import { Agent, request } from 'node:https';
import { text } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import { parse } from 'yaml';

// biome-ignore lint/suspicious/noExplicitAny: arbitrary JSON, which the check looks into
export type Json = any;

export interface Response {
  readonly status: number;
  readonly body: Json;
  readonly warnings: readonly string[];
}

export type ApiClient = (method: string, path: string, body?: unknown, contentType?: string) => Promise<Response>;

export const MERGE_PATCH = 'application/merge-patch+json';
export const APPLY_PATCH = 'application/apply-patch+yaml';
const IDENTITY = { 'impersonate-user': 'oracle', 'impersonate-group': 'system:masters', 'user-agent': 'oracle' };
const TIMEOUT_MS = 120_000;
const POLL_MS = 50;

export function apiClient(kubeconfig: string): ApiClient {
  const { clusters, users } = parse(readFileSync(kubeconfig, 'utf8'));
  const [{ cluster }, { user }] = [clusters[0], users[0]];
  const decode = (data: string | undefined) => data && Buffer.from(data, 'base64');
  const agent = new Agent({
    keepAlive: true,
    ca: decode(cluster['certificate-authority-data']) ?? readFileSync(cluster['certificate-authority']),
    cert: decode(user['client-certificate-data']),
    key: decode(user['client-key-data']),
  });
  const credentials = user.token ? { authorization: `Bearer ${user.token}` } : {};
  return (method, path, body, contentType = 'application/json') =>
    new Promise((resolve, reject) => {
      const bytes = Buffer.from(body === undefined ? '' : JSON.stringify(body));
      const headers = { ...IDENTITY, ...credentials, 'content-type': contentType, 'content-length': bytes.length };
      const options = { method, agent, headers, signal: AbortSignal.timeout(TIMEOUT_MS), maxHeaderSize: 2 ** 20 };
      const sent = request(cluster.server + path, options, (response) => {
        const warnings = (response.headersDistinct['warning'] ?? []).flatMap(parseWarnings);
        text(response).then((all) => resolve({ status: response.statusCode!, body: parseBody(all), warnings }), reject);
      });
      sent.on('error', reject).end(bytes);
    });
}

const parseWarnings = (header: string): string[] =>
  [...header.matchAll(/299 - "((?:[^"\\]|\\.)*)"/g)].map(([, quoted]) => quoted!.replaceAll(/\\(.)/g, '$1'));

const parseBody = (body: string): Json => (body.startsWith('{') ? JSON.parse(body) : { message: body });

/** Repeats a request until its response is as wanted. Throws the last response after two minutes. */
export async function repeatUntil(
  send: () => Promise<Response>,
  isWanted: (response: Response) => boolean = ({ status }) => status < 300,
): Promise<Response> {
  for (const end = performance.now() + TIMEOUT_MS; ; await pause(POLL_MS)) {
    const response = await send();
    if (isWanted(response)) return response;
    if (performance.now() > end) throw new Error(`a setup request got ${JSON.stringify(response).slice(0, 500)}`);
  }
}

/** Creates or updates an object that the check needs. */
export const setUp = (api: ApiClient, path: string, object: object): Promise<Response> =>
  repeatUntil(() => api('PATCH', `${path}?fieldManager=setup&force=true`, object, APPLY_PATCH));
