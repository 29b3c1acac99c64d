/** Forwards the dashboard's requests to a cluster, with the credentials of a kubeconfig. */
import http, { type IncomingMessage, type OutgoingHttpHeaders } from 'node:http';
import https, { type RequestOptions } from 'node:https';
import { buffer } from 'node:stream/consumers';
import type { KubeConfig } from '@kubernetes/client-node/dist/config.js';
import { type ClientOptions, WebSocket } from 'ws';
import { connectionProblem } from '../../../client/cluster-client.js';
import type { AccessAttributes } from '../../../gateway/access/authorizer.js';
import { denialError } from '../../../gateway/access/denial-error.js';
import type { User } from '../../../gateway/access/user.js';
import type { ApiRequest, ApiResponse, ResponseHeaders, ResponseSink } from '../../../gateway/api-request.js';
import {
  type Backend,
  type Backends,
  BackendUnreachableError,
  parseFailure,
} from '../../../gateway/dashboard/backend.js';
import { errorResponse } from '../../../gateway/respond.js';

/** How long the server may take to begin a response. */
const RESPONSE_DEADLINE_MS = 70_000;
const REVIEW_DEADLINE_MS = 15_000;

type Outgoing = Pick<ApiRequest, 'method' | 'target' | 'headers' | 'body'>;

export class KubeconfigBackend implements Backends, Backend {
  /** Each check is a review in the API, and in its audit log. */
  readonly recheckMs = 5_000;
  readonly server: string;
  readonly #agent: http.Agent;
  #loading: Promise<RequestOptions> | undefined;

  constructor(private readonly config: KubeConfig) {
    this.server = config.getCurrentCluster()!.server.replace(/\/$/, '');
    this.#agent = new (this.server.startsWith('https:') ? https : http).Agent({ keepAlive: true, timeout: 30_000 });
  }

  connect(): Backend {
    return this;
  }

  isProxied(): boolean {
    return false;
  }

  async handle(request: ApiRequest): Promise<ApiResponse> {
    try {
      const response = await this.#send(request);
      response.on('error', () => undefined); // `relay` sees the incomplete response.
      const headers = response.headers as ResponseHeaders;
      return { status: response.statusCode ?? 502, headers, run: (sink) => relay(response, sink) };
    } catch (error) {
      return errorResponse(error);
    }
  }

  async openWebSocket(target: string, protocol: string): Promise<WebSocket> {
    const options = (await this.#credentials()) as ClientOptions;
    const headers = { ...options.headers, 'user-agent': 'troupe-dashboard' };
    return new WebSocket(this.server + target, protocol, {
      ...options,
      headers,
      handshakeTimeout: RESPONSE_DEADLINE_MS,
    });
  }

  async identify(): Promise<User> {
    type Status = { readonly userInfo: { readonly username: string; readonly groups?: string[] } };
    const { userInfo } = await this.#review<Status>('authentication', 'SelfSubjectReview');
    return { name: userInfo.username, groups: userInfo.groups ?? [] };
  }

  async authorize(attributes: AccessAttributes): Promise<void> {
    const { verb, group, version, resource, subresource, namespace, name, fieldSelector, labelSelector } = attributes;
    const selectors = {
      ...(fieldSelector && { fieldSelector: { rawSelector: fieldSelector } }),
      ...(labelSelector && { labelSelector: { rawSelector: labelSelector } }),
    };
    const spec = { resourceAttributes: { verb, group, version, resource, subresource, namespace, name, ...selectors } };
    type Status = { readonly allowed: boolean; readonly reason?: string };
    const { allowed, reason = '' } = await this.#review<Status>('authorization', 'SelfSubjectAccessReview', spec);
    if (!allowed) throw denialError({ allowed, reason }, attributes);
  }

  async #review<Status>(group: string, kind: string, spec?: object): Promise<Status> {
    const apiVersion = `${group}.k8s.io/v1`;
    const request = {
      method: 'POST',
      target: `/apis/${apiVersion}/${kind.toLowerCase()}s`,
      headers: { 'content-type': 'application/json', 'user-agent': 'troupe-dashboard' },
      body: Buffer.from(JSON.stringify({ apiVersion, kind, spec })),
    };
    const response = await this.#send(request, AbortSignal.timeout(REVIEW_DEADLINE_MS));
    const body = await buffer(response);
    if (response.statusCode! >= 300) throw parseFailure(response.statusCode!, body);
    return JSON.parse(body.toString()).status;
  }

  /** Read for each request, because a credential plugin's token expires. Concurrent requests run the plugin once. */
  #credentials(): Promise<RequestOptions> {
    const load = async (): Promise<RequestOptions> => {
      const all: RequestOptions = {};
      await this.config.applyToHTTPSOptions(all).catch((error: Error) => {
        throw new BackendUnreachableError(`failed to get the kubeconfig's credentials: ${error.message}`);
      });
      const { ca, cert, key, rejectUnauthorized, servername, headers, auth } = all;
      const agent = this.config.getCurrentCluster()?.proxyUrl ? all.agent : undefined;
      return { agent, ca, cert, key, rejectUnauthorized: rejectUnauthorized !== false, servername, headers, auth };
    };
    return (this.#loading ??= load().finally(() => (this.#loading = undefined)));
  }

  async #send({ method, target, headers: given, body }: Outgoing, signal?: AbortSignal): Promise<IncomingMessage> {
    const credentials = await this.#credentials();
    const url = new URL(this.server);
    const own = credentials.headers as OutgoingHttpHeaders | undefined;
    const headers = { ...given, ...own, 'content-length': body?.length ?? 0 } as OutgoingHttpHeaders;
    // The target is sent as it was checked. As part of a URL it would be normalized.
    const path = url.pathname.replace(/\/$/, '') + target;
    const options = { ...credentials, method, path, headers, signal, agent: credentials.agent ?? this.#agent };
    return new Promise((resolve, reject) => {
      const request = (url.protocol === 'https:' ? https : http).request(url, options, resolve);
      const deadline = setTimeout(() => request.destroy(new Error('no response')), RESPONSE_DEADLINE_MS);
      for (const event of ['response', 'close']) request.once(event, () => clearTimeout(deadline));
      request.on('error', (error) => {
        const problem = connectionProblem(error, this.server);
        reject(signal?.aborted ? new Error(problem) : new BackendUnreachableError(problem));
      });
      request.end(body);
    });
  }
}

function relay(response: IncomingMessage, sink: ResponseSink): void {
  sink.onClose(() => response.destroy());
  if (response.destroyed) return sink.abort();
  response.on('data', (chunk: Buffer) => {
    if (sink.write(chunk)) return;
    response.pause();
    sink.onDrain(() => response.resume());
  });
  response.once('end', () => sink.end()).once('close', () => sink.abort());
}
