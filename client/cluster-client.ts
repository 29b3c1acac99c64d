/**
 * A minimal API client. @kubernetes/client-node parses the kubeconfig, but requests use plain HTTPS so that tables and
 * watch events arrive exactly as the server sends them.
 */
import http, { type IncomingMessage, type OutgoingHttpHeaders } from 'node:http';
import https, { type RequestOptions } from 'node:https';
import { buffer, text } from 'node:stream/consumers';
import type { KubeConfig } from '@kubernetes/client-node/dist/config.js';
import { parseJson } from '../schemas/encoding/parse-json.js';
import { requireKubeconfigFiles } from './kubeconfig-files.js';
import { loadKubeconfig } from './load-kubeconfig.js';
import { startCommand } from './start-command.js';

export interface Status {
  readonly kind?: string;
  readonly status?: string;
  readonly message?: string;
  readonly reason?: string;
  readonly code?: number;
  readonly details?: { readonly causes?: readonly { readonly reason?: string; readonly message?: string }[] };
}

/** An error response from the server, worded as kubectl prints it. */
export class ServerError extends Error {
  constructor(readonly status: Status) {
    super(`Error from server${status.reason ? ` (${status.reason})` : ''}: ${status.message ?? `code ${status.code}`}`);
  }
}

export interface Call {
  readonly query?: Readonly<Record<string, string | readonly string[] | undefined>>;
  readonly body?: unknown;
  readonly contentType?: string;
  readonly accept?: string;
}

export interface ConnectOptions {
  readonly kubeconfig?: string;
  readonly data?: string;
  /** Replaces the kubeconfig's current context. */
  readonly context?: string;
}

const requestDeadlineMs = 60_000;

/**
 * A client for one cluster and user. Requests throw ServerError for an error response, and a one-line Error if the
 * connection fails.
 */
export class ClusterClient {
  readonly #agent = new https.Agent({ keepAlive: true });

  private constructor(
    readonly config: KubeConfig,
    private readonly server: string,
    private readonly options: RequestOptions,
  ) {}

  /** Uses the first of: `--kubeconfig`, the kubeconfig in `--data`, KUBECONFIG, and ./.troupe/admin.kubeconfig. */
  static async connect(options: ConnectOptions): Promise<ClusterClient> {
    const config = selectContext(options);
    const server = config.getCurrentCluster()?.server;
    if (!server) throw new Error('the kubeconfig names no cluster for its current context');
    const secrets: RequestOptions = {};
    await config.applyToHTTPSOptions(secrets);
    const { ca, cert, key, rejectUnauthorized, servername, headers, auth } = secrets;
    return new ClusterClient(config, server.replace(/\/$/, ''), {
      ca,
      allowPartialTrustChain: Boolean(ca), // As in client-go, the CA may be an intermediate.
      cert,
      key,
      rejectUnauthorized,
      servername,
      headers,
      auth,
    });
  }

  get namespace(): string {
    return this.config.getContextObject(this.config.getCurrentContext())?.namespace ?? 'default';
  }

  async json<T>(method: string, where: string, call: Call = {}): Promise<T> {
    const response = await this.open(method, where, call, requestDeadlineMs);
    return parseJson(await buffer(response)).value as T; // JSON.parse would round large integers.
  }

  get<T>(where: string, query?: Call['query']): Promise<T> {
    return this.json<T>('GET', where, { query });
  }

  /** Returns the response as a stream. There is no timeout by default, as logs and watches require. */
  open(method: string, where: string, call: Call = {}, timeoutMs = 0): Promise<IncomingMessage> {
    const url = new URL(this.server + where);
    for (const [name, value] of Object.entries(call.query ?? {})) {
      for (const item of value === undefined ? [] : [value].flat()) url.searchParams.append(name, item);
    }
    // With a string as the body, Node would encode the bytes of the headers again.
    const body = call.body === undefined ? undefined : Buffer.from(JSON.stringify(call.body));
    const headers: OutgoingHttpHeaders = {
      ...(this.options.headers as OutgoingHttpHeaders | undefined),
      accept: call.accept ?? 'application/json',
      'user-agent': 'troupe-k',
      ...(body === undefined
        ? {}
        : {
            'content-type': call.contentType ?? 'application/json',
            'content-length': String(Buffer.byteLength(body)),
          }),
    };
    const secure = url.protocol === 'https:';
    return new Promise((resolve, reject) => {
      const options = {
        ...this.options,
        method,
        headers,
        timeout: timeoutMs,
        ...(secure ? { agent: this.#agent } : {}),
      };
      const request = (secure ? https : http).request(url, options, (response) => {
        void rejectErrorStatus(response).then(resolve, reject);
      });
      request.on('timeout', () => request.destroy(new Error(`no response within ${timeoutMs / 1000} s`)));
      request.on('error', (error: NodeJS.ErrnoException) =>
        reject(new Error(connectionProblem(error, this.server), { cause: error })),
      );
      request.end(body);
    });
  }

  close(): void {
    this.#agent.destroy();
  }
}

function selectContext(options: ConnectOptions): KubeConfig {
  const config = loadKubeconfig(requireKubeconfigFiles(options));
  const { context } = options;
  if (context === undefined) return config;
  if (!config.getContextObject(context)) throw new Error(`the kubeconfig has no context ${JSON.stringify(context)}`);
  config.setCurrentContext(context);
  return config;
}

async function rejectErrorStatus(response: IncomingMessage): Promise<IncomingMessage> {
  if ((response.statusCode ?? 0) < 400) return response;
  throw await readServerError(response);
}

/** Reads an error response, whose body may be a Status or plain text. */
export async function readServerError(response: IncomingMessage): Promise<ServerError> {
  const code = response.statusCode ?? 0;
  const body = await text(response);
  let status: Status;
  try {
    status = JSON.parse(body) as Status;
  } catch {
    status = { message: body.trim() || response.statusMessage, code };
  }
  return new ServerError({ code, ...status });
}

export function connectionProblem(error: NodeJS.ErrnoException, server: string): string {
  if (error.code === 'ECONNREFUSED')
    return `failed to connect to ${server}: is Troupe running? (\`${startCommand()}\`)`;
  if (error.code === 'CERT_NOT_YET_VALID' || error.code === 'CERT_HAS_EXPIRED')
    return `cannot verify ${server}: ${error.message}. Check the clocks of this machine and of the cluster, then get a new kubeconfig`;
  if (error.code?.includes('CERT') || error.code?.startsWith('ERR_TLS'))
    return `${server} is not the cluster that the kubeconfig was written for: ${error.message}`;
  return `${server}: ${error.message}`;
}
