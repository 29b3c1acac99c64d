/** The API as one process of the extension reaches it: as its service account, and with faults. */
import type { ApiResponse } from '../../../gateway/api-request.js';
import { parseResourcePath } from '../../../gateway/resource-path.js';
import type { ApiCall, ApiTransport, WatchEvent } from '../../../client/transport/api-transport.js';
import { type Status, StatusError } from '../../../schemas/errors.js';
import { type KubeObject, keyOf } from '../../../schemas/meta/object.js';
import { EXTENSION_NAMESPACE } from '../../../sdk/manifests/names.js';
import { requestOf } from '../../cluster/request-of.js';
import { responseObject } from '../../cluster/response-object.js';
import { ROUTINE_TYPES } from '../../cluster/simulated-cluster.js';
import { kindsOf, type RunContext, typeOf } from '../findings/run-context.js';
import type { WriteLog } from '../findings/write-log.js';
import type { ExtensionProcess } from './extension-process.js';
import type { FaultInjector } from './fault-injector.js';
import { currentScope } from './user-scope.js';
import type { WatchNetwork } from './watch-network.js';

const GROUPS = ['system:serviceaccounts', `system:serviceaccounts:${EXTENSION_NAMESPACE}`, 'system:authenticated'];
const VERBS: Readonly<Record<string, string>> = { GET: 'read', POST: 'create', DELETE: 'delete' };
/** Quotas and admission rules respond with 403 too. */
const DENIED_BY_RBAC = /User "[^"]+" cannot |attempting to grant RBAC permissions/;

export interface ApiParts extends RunContext {
  readonly faults: FaultInjector;
  readonly watches: WatchNetwork;
  readonly writes: WriteLog;
}

export class SimulatedApi implements ApiTransport {
  constructor(
    private readonly process: ExtensionProcess,
    private readonly parts: ApiParts,
  ) {}

  json<T>(method: string, path: string, call: ApiCall = {}): Promise<T> {
    const { cluster, faults, watches, writes } = this.parts;
    const { type, key, title } = this.#targetOf(method, path, call.body as Partial<KubeObject> | undefined);
    const read = () => (key === undefined ? undefined : cluster.get(type, key));
    const [intended, subject, isWrite] = [read(), currentScope()?.subject, method !== 'GET'];
    const verb = VERBS[method] ?? (intended ? 'update' : 'create');
    const intent = ROUTINE_TYPES.has(type) ? undefined : `${verb} ${title}`;
    // Copied now, because the caller may change it while the request is on its way.
    const body: unknown = call.body === undefined ? undefined : JSON.parse(JSON.stringify(call.body));
    const performed = faults.perform(this.process, { intent, canPause: isWrite }, async (isLate) => {
      if (!isWrite && key === undefined && watches.isBroken) throw new Error('connection refused');
      const before = read();
      const response = responseObject(await this.#send(method, path, { ...call, body }));
      const write = { type, isDelete: method === 'DELETE', intended, before, response, body, subject, isLate };
      if (!isWrite || !intent) return response as T;
      writes.record(this.process.name, { ...write, isStale: watches.isStale });
      watches.countWrite();
      return response as T;
    });
    return untilAborted(performed, call.signal);
  }

  async watch(path: string, onEvent: (event: WatchEvent) => void, signal: AbortSignal): Promise<void> {
    const { cluster, faults, watches } = this.parts;
    const { type } = this.#targetOf('GET', path, undefined);
    const opened = await faults.perform(this.process, { intent: undefined }, async () => {
      if (watches.isBroken) throw new Error('connection refused');
      return { server: cluster.server, response: await this.#send('GET', path, {}) };
    });
    const { server, response } = opened;
    if (!server?.isAlive || !response.run) throw new Error('connection reset');
    const client = { type, life: this.process.life, onEvent, signal };
    return watches.connect((sink) => {
      server.onDeath(() => sink.abort());
      response.run(sink);
    }, client);
  }

  /** Throws StatusError if the API server rejects the request. */
  async #send(method: string, path: string, { body, contentType = 'application/json' }: ApiCall): Promise<ApiResponse> {
    const { cluster, extension, world, report } = this.parts;
    const identity = { name: `system:serviceaccount:${EXTENSION_NAMESPACE}:${extension.name}`, groups: GROUPS };
    const request = { ...requestOf(method, path, body as object | undefined, contentType), identity };
    world.trace.add(`${this.process.name} ${method} ${path} ${JSON.stringify(body)}`);
    const response = await cluster.send(request);
    if (response.status < 400) return response;
    const error = StatusError.fromStatus({ ...(responseObject(response) as unknown as Status), code: response.status });
    if (error.code === 403 && DENIED_BY_RBAC.test(error.message))
      report({ type: 'missing-permission', message: `The API server refused a request: ${error.message}` });
    throw error;
  }

  #targetOf(method: string, path: string, body: Partial<KubeObject> | undefined) {
    const { group = '', resource = '', namespace, name } = parseResourcePath(path.split('?')[0]!) ?? {};
    const type = group ? `${resource}.${group}` : resource;
    const kind = kindsOf(this.parts.extension).find((known) => typeOf(known) === type)?.kind ?? body?.kind ?? resource;
    const objectName = method === 'POST' ? body?.metadata?.name : name;
    const key = objectName === undefined ? undefined : keyOf(namespace, objectName);
    return { type, key, title: key ? `${kind} ${key}` : method === 'POST' ? `a ${kind}` : `all ${resource}` };
  }
}

function untilAborted<T>(promise: Promise<T>, signal: AbortSignal | undefined): Promise<T> {
  if (!signal) return promise;
  return new Promise((resolve, reject) => {
    const abort = () => reject(signal.reason as Error);
    if (signal.aborted) abort();
    signal.addEventListener('abort', abort);
    void promise.then(resolve, reject).finally(() => signal.removeEventListener('abort', abort));
  });
}
