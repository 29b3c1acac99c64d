/** Forwards the dashboard's requests to a cluster, with the credentials of a kubeconfig. */
import type { IncomingMessage, OutgoingHttpHeaders } from 'node:http';
import { buffer } from 'node:stream/consumers';
import type { WebSocket } from 'ws';
import { type ClusterClient, commandError } from '../../../client/cluster-client.js';
import { ApiRequests } from '../../../client/transport/api-requests.js';
import { openWebSocket } from '../../../client/transport/open-web-socket.js';
import type { AccessAttributes } from '../../../gateway/access/authorizer.js';
import { denialError } from '../../../gateway/access/denial-error.js';
import type { User } from '../../../gateway/access/user.js';
import type { ApiRequest, ApiResponse, ResponseHeaders, ResponseSink } from '../../../gateway/api-request.js';
import {
  type Backend,
  type Backends,
  BackendUnreachableError,
  parseFailure,
} from '../../../features/dashboard/server/backend.js';
import { errorResponse } from '../../../gateway/respond.js';

/** How long the server may take to begin a response. */
const RESPONSE_DEADLINE_MS = 70_000;
const REVIEW_DEADLINE_MS = 15_000;

type Outgoing = Pick<ApiRequest, 'method' | 'target' | 'headers' | 'body'>;

export class KubeconfigBackend implements Backends, Backend {
  /** Each check is a review in the API, and in its audit log. */
  readonly recheckMs = 5_000;
  readonly server: string;
  readonly #requests: ApiRequests;

  constructor({ server, requests }: ClusterClient) {
    this.server = server;
    const endpoint = () =>
      requests.endpoint().catch((error: Error) => {
        throw new BackendUnreachableError(`failed to get the kubeconfig's credentials: ${error.message}`);
      });
    this.#requests = new ApiRequests(endpoint, 'troupe-dashboard');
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
      const headers = response.headers as ResponseHeaders;
      return { status: response.statusCode ?? 502, headers, run: (sink) => relay(response, sink) };
    } catch (error) {
      return errorResponse(error);
    }
  }

  openWebSocket(target: string, protocol: string): Promise<WebSocket> {
    return openWebSocket(this.#requests, target, [protocol]);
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

  /** Retries and warnings are left to the browser. */
  async #send({ method, target, headers: given, body }: Outgoing, signal?: AbortSignal): Promise<IncomingMessage> {
    const access = await this.#requests.endpoint();
    const headers = { ...given, 'content-length': body?.length ?? 0 } as OutgoingHttpHeaders;
    const raw = { method, target, headers, body, signal, silenceMs: RESPONSE_DEADLINE_MS };
    try {
      const response = await this.#requests.connections.send(access, raw);
      return response.setTimeout(0); // A watch or a log may be silent for any time.
    } catch (error) {
      const problem = commandError(error);
      throw signal?.aborted ? problem : new BackendUnreachableError(problem.message);
    }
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
