/** One HTTP/2 connection to the API, as the administrator or with a service account's token. */
import { readFileSync } from 'node:fs';
import { type ClientHttp2Session, connect } from 'node:http2';
import { parse } from 'yaml';
import { deadlineFor } from '../../harness/deadlines.js';

export interface Call {
  readonly method: string;
  readonly path: string;
  /** Sent as JSON, unless it is a Buffer. */
  readonly body?: unknown;
  readonly headers?: Readonly<Record<string, string>>;
  /** The response may never end, so only its status is read. */
  readonly isEndless?: boolean;
}

export interface Reply {
  readonly status: number;
  readonly body: Buffer;
}

export class ApiSession {
  readonly #session: ClientHttp2Session;

  constructor(
    kubeconfig: string,
    private readonly token?: string,
  ) {
    const { clusters, users } = parse(readFileSync(kubeconfig, 'utf8'));
    const { server, ...data } = { ...clusters[0].cluster, ...users[0].user };
    const pem = (name: string) => Buffer.from(data[`${name}-data`], 'base64');
    const identity = token ? {} : { cert: pem('client-certificate'), key: pem('client-key') };
    const options = { ca: pem('certificate-authority'), maxSessionMemory: 1_000, ...identity };
    this.#session = connect(server, options).on('error', () => undefined); // Its streams report the error.
  }

  /** Rejects if there is no response. */
  send({ method, path, body, headers, isEndless }: Call): Promise<Reply> {
    return new Promise((resolve, reject) => {
      const authorization = this.token && `Bearer ${this.token}`;
      const all = { ':method': method, ':path': path, 'content-type': 'application/json', authorization, ...headers };
      const stream = this.#session.request(all, { endStream: body === undefined });
      const chunks: Buffer[] = [];
      let status = 0;
      stream.setTimeout(deadlineFor(), () => stream.destroy());
      stream.on('response', (response) => {
        status = response[':status']!;
        if (isEndless && status === 200) stream.destroy();
      });
      stream.on('data', (chunk: Buffer) => chunks.push(chunk)).on('error', () => undefined);
      stream.on('close', () => {
        if (status === 0) reject(new Error(`no response to ${method} ${path.slice(0, 200)}`));
        else resolve({ status, body: Buffer.concat(chunks) });
      });
      if (body !== undefined) stream.end(Buffer.isBuffer(body) ? body : JSON.stringify(body));
    });
  }

  /** Rejects unless the request succeeds. */
  async json<T>(method: string, path: string, body?: unknown): Promise<T> {
    const reply = await this.send({ method, path, body });
    if (reply.status >= 300) throw new Error(`${method} ${path}: ${reply.body.toString().slice(0, 500)}`);
    return JSON.parse(reply.body.toString());
  }

  close(): void {
    this.#session.destroy();
  }
}

/** Creates a service account with `edit` in an existing namespace, and returns its token. */
export async function createEditor(admin: ApiSession, namespace: string, name: string): Promise<string> {
  const accounts = `/api/v1/namespaces/${namespace}/serviceaccounts`;
  await admin.json('POST', accounts, { metadata: { name } });
  await admin.json('POST', `/apis/rbac.authorization.k8s.io/v1/namespaces/${namespace}/rolebindings`, {
    metadata: { name },
    roleRef: { kind: 'ClusterRole', name: 'edit' },
    subjects: [{ kind: 'ServiceAccount', name, namespace }],
  });
  const request = { spec: { expirationSeconds: 86_400 } };
  return (await admin.json<{ status: { token: string } }>('POST', `${accounts}/${name}/token`, request)).status.token;
}
