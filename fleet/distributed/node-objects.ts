/** The Nodes and Sites of a distributed cluster, through its API. */
import { hostname } from 'node:os';
import { ClusterClient, MACHINE_CLIENT } from '../../client/cluster-client.js';
import { ignoring } from '../../client/server-error.js';
import { formatNodeOutage, NODE_OUTAGE_ANNOTATION, type NodeOutage } from '../../schemas/chaos/node-outage.js';
import { ENGINE_CLIENT_ANNOTATION } from '../../schemas/kinds/core/node-labels.js';
import { conditionOf } from '../../schemas/meta/conditions.js';
import type { Node } from '../../schemas/meta/object.js';
import { SITE_LABEL } from '../../schemas/sites/site.js';

const NODES = '/api/v1/nodes';
/** A request for faults waits for the sites, and has a short budget itself. */
const LIST_MS = 1_000;
const NOT_READY_TAINTS = ['node.kubernetes.io/not-ready', 'node.kubernetes.io/unreachable'];

export class NodeObjects {
  constructor(private readonly dataDirectory: string) {}

  async readSites(): Promise<Map<string, string>> {
    const entries = (await this.#list()).map(({ metadata }) => [metadata.name, metadata.labels?.[SITE_LABEL]] as const);
    return new Map(entries.filter((entry): entry is [string, string] => entry[1] !== undefined));
  }

  /** Returns those of the nodes that accept no pods yet. */
  async findUnready(names: readonly string[]): Promise<string[]> {
    const ready = (await this.#list()).filter(isReady).map(({ metadata }) => metadata.name);
    return names.filter((name) => !ready.includes(name));
  }

  /** Whether a pod can be created in the namespace `default`, and can mount its token. */
  hasDefaults(): Promise<boolean> {
    const paths = ['serviceaccounts/default', 'configmaps/kube-root-ca.crt'];
    return this.#use(async (client) => {
      for (const object of paths) await client.get(`/api/v1/namespaces/default/${object}`);
      return true;
    });
  }

  /**
   * An agent may not choose its site, so its Node gets the label before it registers. Returns whether the Site is new.
   * A new one is reserved, because Services elsewhere could not reach the pods that happen to land there.
   */
  placeInSite(name: string, site: string): Promise<boolean> {
    return this.#use(async (client) => {
      const body = { apiVersion: 'troupe.dev/v1', kind: 'Site', metadata: { name: site }, spec: { reserved: true } };
      const isNew = await client.json('POST', '/apis/troupe.dev/v1/sites', { body }).then(() => true, ignoring(409));
      await client.json('PATCH', `${NODES}/${name}`, {
        body: { apiVersion: 'v1', kind: 'Node', metadata: { name, labels: { [SITE_LABEL]: site } } },
        contentType: 'application/apply-patch+yaml',
        query: { fieldManager: 'troupe-supervisor', force: 'true' },
      });
      return isNew ?? false;
    });
  }

  /** Annotates exactly these nodes. Idempotent. */
  async markOutages(outages: ReadonlyMap<string, NodeOutage>): Promise<void> {
    for (const { metadata } of await this.#list()) {
      const outage = outages.get(metadata.name);
      const text = outage && formatNodeOutage(outage);
      if (metadata.annotations?.[NODE_OUTAGE_ANNOTATION] === text) continue;
      await this.#annotate(metadata.name, NODE_OUTAGE_ANNOTATION, text ?? null);
    }
  }

  /** Records that these nodes have the images that this machine builds, which no agent may claim itself. Idempotent. */
  async markEngineClient(names: readonly string[]): Promise<void> {
    const client = hostname().toLowerCase();
    for (const { metadata } of await this.#list())
      if (names.includes(metadata.name) && metadata.annotations?.[ENGINE_CLIENT_ANNOTATION] !== client)
        await this.#annotate(metadata.name, ENGINE_CLIENT_ANNOTATION, client);
  }

  /** Idempotent. */
  async delete(name: string): Promise<void> {
    await this.#use((client) => client.remove(`${NODES}/${name}`));
  }

  /** Null removes the annotation. A missing Node is ignored. */
  async #annotate(name: string, key: string, value: string | null): Promise<void> {
    const call = { body: { metadata: { annotations: { [key]: value } } }, contentType: 'application/merge-patch+json' };
    await this.#use((client) => client.json('PATCH', `${NODES}/${name}`, call).catch(ignoring(404)));
  }

  async #list(): Promise<readonly Node[]> {
    const call = { signal: AbortSignal.timeout(LIST_MS) };
    return this.#use((client) => client.list<Node>(NODES, {}, call));
  }

  /** Connects each time, because the gateway renews the kubeconfig. */
  async #use<T>(work: (client: ClusterClient) => Promise<T>): Promise<T> {
    const client = await ClusterClient.connect({ data: this.dataDirectory }, MACHINE_CLIENT);
    return work(client).finally(() => client.close());
  }
}

function isReady({ spec, status }: Node): boolean {
  const isTainted = spec?.taints?.some(({ key }) => NOT_READY_TAINTS.includes(key));
  return conditionOf(status?.conditions, 'Ready')?.status === 'True' && !isTainted;
}
