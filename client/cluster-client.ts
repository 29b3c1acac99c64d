/** The client of commands: it connects with a kubeconfig, and words its errors as kubectl does. */
import type { IncomingMessage } from 'node:http';
import { StatusError } from '../schemas/errors.js';
import type { KubeObject } from '../schemas/meta/object.js';
import { assertSelfContained } from './kubeconfig/assert-self-contained.js';
import { chooseServer } from './kubeconfig/choose-server.js';
import { kubeconfigEndpoint, serverOf } from './kubeconfig/kubeconfig-endpoint.js';
import { type Kubeconfig, loadKubeconfig } from './kubeconfig/load-kubeconfig.js';
import { isNamedKubeconfig, requireKubeconfig } from './kubeconfig-files.js';
import { listInPages } from './list-in-pages.js';
import { startCommand } from './start-command.js';
import { ConnectionError } from './transport/api-connections.js';
import { ApiRequests, type HttpCall, type RequestSettings } from './transport/api-requests.js';
import { PAGE_ITEMS } from './transport/read-pages.js';
import { printWarning } from './warnings.js';
import { ignoring, ServerError, type Status } from './server-error.js';

export { ServerError, type Status };

export interface Call extends HttpCall {
  readonly query?: Readonly<Record<string, string | readonly string[] | undefined>>;
}

export interface ListCall extends Call {
  /** The default is 500. */
  readonly pageItems?: number;
}

/** The fields of Kubernetes' DeleteOptions that commands use. */
export interface DeleteOptions {
  readonly preconditions?: { readonly uid?: string | undefined; readonly resourceVersion?: string | undefined };
  readonly propagationPolicy?: 'Foreground' | 'Background' | 'Orphan';
  readonly gracePeriodSeconds?: number;
  readonly dryRun?: readonly ['All'];
}

export interface ConnectOptions {
  readonly kubeconfig?: string;
  readonly data?: string;
  readonly fleet?: string;
  /** Replaces the kubeconfig's current context. */
  readonly context?: string;
}

interface ClientSettings extends RequestSettings {
  /** Ignores the proxy variables, which a fleet's machine may have for other purposes. */
  readonly isDirect?: boolean;
  /** Never turns to another server of the cluster, so that a failure of this one shows. */
  readonly keepsServer?: boolean;
}

/** For a machine's own calls to its cluster. They have their own loops, and no terminal for warnings. */
export const MACHINE_CLIENT: ClientSettings = {
  isDirect: true,
  keepsServer: true,
  retry: 'throttled',
  onWarning: undefined,
};

const requestDeadlineMs = 60_000;

/**
 * A client for one cluster and user. Requests throw ServerError for an error response, and a one-line Error if the
 * connection fails.
 */
export class ClusterClient {
  private constructor(
    readonly config: Kubeconfig,
    readonly requests: ApiRequests,
  ) {}

  /** Connects to the cluster that `findCluster` finds. */
  static async connect(options: ConnectOptions, settings: ClientSettings = {}): Promise<ClusterClient> {
    const found = requireKubeconfig(options);
    const loaded = loadKubeconfig(found.kubeconfigs, options.context);
    if (!isNamedKubeconfig(found, options)) assertSelfContained([loaded.cluster, loaded.user]);
    const environment = settings.isDirect ? {} : process.env;
    const config = settings.keepsServer
      ? loaded
      : { ...loaded, cluster: await chooseServer(loaded.cluster, environment) };
    const endpoint = kubeconfigEndpoint(config, environment);
    await endpoint();
    return new ClusterClient(config, new ApiRequests(endpoint, 'troupe-k', { onWarning: printWarning, ...settings }));
  }

  get server(): string {
    return serverOf(this.config.cluster);
  }

  get namespace(): string {
    return this.config.namespace;
  }

  json<T>(method: string, where: string, call: Call = {}): Promise<T> {
    return this.requests
      .json<T>(method, withQuery(where, call.query), { silenceMs: requestDeadlineMs, ...call })
      .catch(rethrow);
  }

  get<T>(where: string, query?: Call['query']): Promise<T> {
    return this.json<T>('GET', where, { query });
  }

  /** Resolves with undefined if the object, or its type, does not exist. */
  find<T = KubeObject>(where: string, call?: Call): Promise<T | undefined> {
    return this.json<T>('GET', where, call).catch(ignoring(404));
  }

  /** Reads a collection in pages. The items of a built-in kind have no `apiVersion` and `kind`. */
  list<T = KubeObject>(where: string, query?: Call['query'], call: ListCall = {}): Promise<T[]> {
    return Array.fromAsync(this.listEach<T>(where, query, call));
  }

  /** Like `list`, but holds only one page at a time. */
  listEach<T = KubeObject>(where: string, query?: Call['query'], call: ListCall = {}): AsyncGenerator<T> {
    const { pageItems = PAGE_ITEMS, ...rest } = call;
    return listInPages<T>((token) =>
      this.json('GET', where, { ...rest, query: { ...query, limit: String(pageItems), continue: token } }),
    );
  }

  /**
   * Deletes an object, and does not wait for its finalizers. Resolves with false if it was already gone, which includes
   * that another object has its name if the uid is the only precondition. Another failed precondition throws a 409.
   */
  async remove(where: string, options?: DeleteOptions, call?: Call): Promise<boolean> {
    const { uid, resourceVersion } = options?.preconditions ?? {};
    const goneCodes = uid !== undefined && resourceVersion === undefined ? [404, 409] : [404];
    const body = options && { kind: 'DeleteOptions', apiVersion: 'v1', ...options };
    const deleted = this.json('DELETE', where, { ...call, body }).then(() => true);
    return (await deleted.catch(ignoring(...goneCodes))) ?? false;
  }

  /** Returns the response as a stream. By default there is no timeout. With one, the request is sent only once. */
  open(method: string, where: string, call: Call = {}, timeoutMs = 0): Promise<IncomingMessage> {
    const limits: HttpCall = { silenceMs: timeoutMs, ...(timeoutMs > 0 && { retry: 'never' }) };
    return this.requests.open(method, withQuery(where, call.query), { ...limits, ...call }).catch(rethrow);
  }

  close(): void {
    this.requests.close();
  }
}

export function queryText(query: Call['query'] = {}): string {
  const parameters = new URLSearchParams();
  for (const [name, value = []] of Object.entries(query))
    for (const item of [value].flat()) parameters.append(name, item);
  return parameters.toString();
}

function withQuery(where: string, query: Call['query']): string {
  const text = queryText(query);
  return text ? `${where}${where.includes('?') ? '&' : '?'}${text}` : where;
}

/** Words an error of the transport for the user of a command. */
export function commandError(error: unknown): Error {
  if (error instanceof StatusError) return new ServerError(error.toStatus());
  if (error instanceof ConnectionError) return new Error(connectionProblem(error), { cause: error.cause });
  return error as Error;
}

function rethrow(error: unknown): never {
  throw commandError(error);
}

function connectionProblem({ cause: error, url: server, hasProxy }: ConnectionError): string {
  if (error.code === 'ECONNREFUSED')
    return `failed to connect to ${server}: is Troupe running? (\`${startCommand()}\`)`;
  if (error.code === 'CERT_NOT_YET_VALID' || error.code === 'CERT_HAS_EXPIRED')
    return `cannot verify ${server}: ${error.message}. Check the clocks of this machine and of the cluster, then get a new kubeconfig`;
  if (hasProxy && /CERT|^UNABLE_TO_VERIFY/.test(error.code ?? ''))
    return `cannot verify ${server}: ${error.message}. If the proxy intercepts TLS, add the server to NO_PROXY or remove proxy-url`;
  if (error.code?.includes('CERT') || error.code?.startsWith('ERR_TLS'))
    return `${server} is not the cluster that the kubeconfig was written for: ${error.message}`;
  return `${server}: ${error.message}`;
}
