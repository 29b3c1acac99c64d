/** Deletes the objects that aggregated API servers store in a terminating namespace. */
import type { RemoteApi } from '../../../runtime/aggregation/remote-api.js';
import type { RemoteApis } from '../../../runtime/aggregation/remote-apis.js';
import type { RemoteServers } from '../../../runtime/aggregation/remote-servers.js';
import { controllerUser } from '../../../runtime/aggregation/remote-user.js';
import { parseJson } from '../../../schemas/encoding/parse-json.js';
import { messageOf } from '../write-errors.js';
import type { RemainingContent } from './namespace-conditions.js';

const USER = controllerUser('namespace-controller');

interface Resource {
  readonly name: string;
  readonly namespaced?: boolean;
  readonly verbs?: readonly string[];
}

const isKept = ({ namespaced, verbs = [] }: Resource): boolean =>
  namespaced === true && verbs.includes('list') && verbs.includes('deletecollection');

/**
 * Metrics APIs store nothing, so their outage does not block deletion. In Kubernetes it blocks the deletion of every
 * namespace, for example after an add-on was removed incompletely.
 */
const isMeasured = ({ group }: RemoteApi): boolean => /^(custom\.|external\.)?metrics\.k8s\.io$/.test(group);

export class RemoteContent {
  constructor(
    private readonly apis: Pick<RemoteApis, 'start' | 'all'>,
    private readonly servers: Pick<RemoteServers, 'request'>,
  ) {}

  /**
   * API versions whose contents cannot be listed now. Finalizing the namespace regardless would leave their objects to
   * a later namespace of the same name.
   */
  get unavailable(): readonly string[] {
    return this.apis.all.filter((api) => !api.isAvailable && !isMeasured(api)).map(({ apiVersion }) => apiVersion);
  }

  /** Deletes the namespace's objects in all available APIs. Returns what remains. */
  async empty(namespace: string): Promise<RemainingContent> {
    await this.apis.start();
    const instances = new Map<string, number>();
    const failures: string[] = [];
    const emptyOne = async (api: RemoteApi) => {
      try {
        for (const [label, count] of await this.#deleteAll(api, namespace)) instances.set(label, count);
      } catch (error) {
        failures.push(messageOf(error));
      }
    };
    await Promise.all(this.apis.all.filter(({ isAvailable }) => isAvailable).map(emptyOne));
    return { instances, finalizers: new Map(), failures };
  }

  async #deleteAll(api: RemoteApi, namespace: string): Promise<readonly (readonly [label: string, count: number])[]> {
    const base = `/apis/${api.apiVersion}`;
    const { resources = [] } = await this.#request<{ resources?: readonly Resource[] }>(api, base);
    const left: (readonly [string, number])[] = [];
    for (const { name } of resources.filter(isKept)) {
      const path = `${base}/namespaces/${namespace}/${name}`;
      const before = await this.#request<{ items?: readonly unknown[] }>(api, path);
      if (!before.items?.length) continue;
      await this.#request(api, path, 'DELETE');
      const { items = [] } = await this.#request<{ items?: readonly unknown[] }>(api, path);
      if (items.length > 0) left.push([`${name}.${api.group}`, items.length]);
    }
    return left;
  }

  async #request<T>(api: RemoteApi, path: string, method: 'GET' | 'DELETE' = 'GET'): Promise<T> {
    const { status, body } = await this.servers.request(api, path, USER, method);
    if (status >= 300) throw new Error(`${method} ${path}: ${status} ${body.toString().slice(0, 200)}`);
    return parseJson(body).value as T;
  }
}
