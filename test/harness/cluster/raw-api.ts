/** Sends raw HTTP requests to a running cluster, as its administrator. */
import { readFileSync } from 'node:fs';
import { type Agent, request } from 'node:https';
import { text } from 'node:stream/consumers';
import { createSecureContext } from 'node:tls';
import { parse } from 'yaml';

export interface RawAnswer {
  readonly status: number;
  readonly headers: NodeJS.Dict<string | string[]>;
  // biome-ignore lint/suspicious/noExplicitAny: whatever was answered, which a test looks into
  readonly body: any;
}

export interface RawOptions {
  readonly type?: string;
  readonly headers?: Readonly<Record<string, string>>;
  /** Sends no client certificate. */
  readonly anonymous?: boolean;
  /** Without a signal, there is no timeout. */
  readonly signal?: AbortSignal;
}

export type RawApi = (method: string, path: string, body?: string | Buffer, options?: RawOptions) => Promise<RawAnswer>;

/** `verifyServer: false` is for a server whose clock differs, so that its certificate may not be valid here. */
export function rawApi(kubeconfigPath: string, { verifyServer = true } = {}): RawApi {
  const { clusters, users } = parse(readFileSync(kubeconfigPath, 'utf8'));
  const bytes = (data: string) => Buffer.from(data, 'base64');
  const { server, 'certificate-authority-data': ca } = clusters[0].cluster;
  const { 'client-certificate-data': cert, 'client-key-data': key } = users[0].user;
  const nobody = createSecureContext({ ca: bytes(ca) });
  const administrator = createSecureContext({ ca: bytes(ca), cert: bytes(cert), key: bytes(key) });
  return (method, path, body, { type = 'application/json', headers = {}, anonymous = false, signal } = {}) =>
    new Promise((resolve, reject) => {
      const options = {
        method,
        secureContext: anonymous ? nobody : administrator,
        agent: false as unknown as Agent,
        rejectUnauthorized: verifyServer,
        signal,
      };
      const sent = request(
        `${server}${path}`,
        { ...options, headers: { 'content-type': type, ...lengthOf(body, headers), ...headers } },
        (answer) => {
          text(answer).then(
            (said) => resolve({ status: answer.statusCode!, headers: answer.headers, body: parsed(said) }),
            reject,
          );
        },
      );
      sent.on('error', reject);
      sent.end(body);
    });
}

/** Node would otherwise send a DELETE body without a Content-Length. */
function lengthOf(body: string | Buffer | undefined, headers: object): Record<string, string> {
  return body === undefined || 'transfer-encoding' in headers
    ? {}
    : { 'content-length': String(Buffer.byteLength(body)) };
}

function parsed(said: string): unknown {
  try {
    return JSON.parse(said);
  } catch {
    return said;
  }
}
