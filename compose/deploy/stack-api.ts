/** Requests for the kinds that stacks use. Their paths are fixed, which saves the round trip for API discovery. */
import { type Call, type ClusterClient, queryText } from '../../client/cluster-client.js';
import { listWithVersion, type VersionedList } from '../../client/list-in-pages.js';
import { ignoring } from '../../client/server-error.js';
import type { Collection } from '../../client/transport/follow-collection.js';
import { PAGE_ITEMS } from '../../client/transport/read-pages.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import type { Manifest } from '../convert/conversion.js';

const COLLECTIONS = {
  Namespace: ['/api/v1', 'namespaces'],
  Node: ['/api/v1', 'nodes'],
  Pod: ['/api/v1', 'pods'],
  Event: ['/api/v1', 'events'],
  Service: ['/api/v1', 'services'],
  Secret: ['/api/v1', 'secrets'],
  ConfigMap: ['/api/v1', 'configmaps'],
  PersistentVolumeClaim: ['/api/v1', 'persistentvolumeclaims'],
  ResourceQuota: ['/api/v1', 'resourcequotas'],
  ReplicationController: ['/api/v1', 'replicationcontrollers'],
  Lease: ['/apis/coordination.k8s.io/v1', 'leases'],
  StorageClass: ['/apis/storage.k8s.io/v1', 'storageclasses'],
  Deployment: ['/apis/apps/v1', 'deployments'],
  ReplicaSet: ['/apis/apps/v1', 'replicasets'],
  DaemonSet: ['/apis/apps/v1', 'daemonsets'],
  StatefulSet: ['/apis/apps/v1', 'statefulsets'],
  ControllerRevision: ['/apis/apps/v1', 'controllerrevisions'],
  CronJob: ['/apis/batch/v1', 'cronjobs'],
  Job: ['/apis/batch/v1', 'jobs'],
  NetworkPolicy: ['/apis/networking.k8s.io/v1', 'networkpolicies'],
  Ingress: ['/apis/networking.k8s.io/v1', 'ingresses'],
  Certificate: ['/apis/cert-manager.io/v1', 'certificates'],
  CertificateRequest: ['/apis/cert-manager.io/v1', 'certificaterequests'],
  Challenge: ['/apis/acme.cert-manager.io/v1', 'challenges'],
} as const;

export type Kind = keyof typeof COLLECTIONS;

export const FIELD_MANAGER = 'troupe-stack';
/** Stacks that share a namespace each own their labels on it. */
export const namespaceManager = (stack: string): string => `${FIELD_MANAGER}-${stack}`.slice(0, 128);

export const CLAIM = 'PersistentVolumeClaim';
export const WORKLOAD_KINDS: readonly Kind[] = ['Deployment', 'DaemonSet', 'Job'];
/** Every namespaced kind that the conversion produces. */
export const STACK_KINDS: readonly Kind[] = [
  ...WORKLOAD_KINDS,
  'Service',
  'Secret',
  'ConfigMap',
  'NetworkPolicy',
  'Ingress',
  CLAIM,
];

export type ObjectList = VersionedList<KubeObject>;

/** Each concurrent request needs its own TLS handshake, which costs more than a request. */
const REQUESTS_MAX = 6;

/** A new namespace refuses pods until its service account exists. */
export const lacksServiceAccount = (error: Error): boolean => /service ?account .*not found/i.test(error.message);

/** Methods throw as `ClusterClient` does. Without a namespace, lists cover all namespaces. */
export class StackApi {
  /** Rejects if the write must not be sent. `in` does not pass it on. */
  beforeWrite: (() => Promise<void>) | undefined;

  constructor(
    readonly client: ClusterClient,
    readonly namespace?: string,
    private readonly slots = { free: REQUESTS_MAX, waiting: [] as (() => void)[] },
  ) {}

  in(namespace: string | undefined): StackApi {
    return new StackApi(this.client, namespace, this.slots);
  }

  pathOf(kind: string, name?: string): string {
    const [root, plural] = COLLECTIONS[kind as Kind];
    const isNamespaced = this.namespace !== undefined && kind !== 'Namespace' && kind !== 'Node';
    const scope = isNamespaced ? `/namespaces/${encodeURIComponent(this.namespace)}` : '';
    return `${root}${scope}/${plural}${name === undefined ? '' : `/${encodeURIComponent(name)}`}`;
  }

  collectionOf(kind: Kind, query: Call['query']): Collection {
    const apiVersion = COLLECTIONS[kind][0].replace(/^\/apis?\//, '');
    return { apiVersion, kind, path: `${this.pathOf(kind)}?${queryText(query)}&` };
  }

  /** Adds `apiVersion` and `kind` to the items, which the server omits. */
  async list(kind: Kind, query?: Call['query']): Promise<ObjectList> {
    const { items, resourceVersion } = await this.listPath(this.pathOf(kind), { query });
    const { apiVersion } = this.collectionOf(kind, query);
    return { items: items.map((item) => ({ ...item, apiVersion, kind })), resourceVersion };
  }

  /** Lists any collection, in pages. */
  listPath(where: string, call: Call): Promise<ObjectList> {
    return listWithVersion<KubeObject>((token) =>
      this.request('GET', where, { ...call, query: { ...call.query, limit: String(PAGE_ITEMS), continue: token } }),
    );
  }

  /** Omits Ingresses that the user may not list, because only a stack with domains needs that permission. */
  async listAll(kinds: readonly Kind[], query?: Call['query']): Promise<KubeObject[]> {
    const lists = kinds.map((kind) => this.list(kind, query).catch(kind === 'Ingress' ? ignoring(403) : ignoring()));
    return (await Promise.all(lists)).flatMap((list) => list?.items ?? []);
  }

  find(kind: Kind, name: string): Promise<KubeObject | undefined> {
    return this.request<KubeObject>('GET', this.pathOf(kind, name)).catch(ignoring(404));
  }

  /** Server-side apply into this namespace. The Compose file wins over changes by others. */
  apply(object: Manifest, isDryRun = false, fieldManager = FIELD_MANAGER): Promise<KubeObject> {
    const { kind, metadata } = object;
    return this.request('PATCH', this.pathOf(kind, metadata.name), {
      query: { fieldManager, fieldValidation: 'Strict', force: 'true', dryRun: isDryRun ? 'All' : undefined },
      body: kind === 'Namespace' ? object : { ...object, metadata: { ...metadata, namespace: this.namespace } },
      contentType: 'application/apply-patch+yaml',
    });
  }

  /** Sets one annotation, or removes it if `value` is null. */
  annotate({ kind, metadata }: KubeObject, key: string, value: string | null): Promise<KubeObject> {
    return this.request('PATCH', this.pathOf(kind, metadata.name), {
      body: { metadata: { annotations: { [key]: value } } },
      contentType: 'application/merge-patch+json',
    });
  }

  /** Sends a merge patch, if there is one. Returns the object as it is afterwards. */
  async patch(object: KubeObject, body: object | undefined): Promise<KubeObject> {
    const call = { body, contentType: 'application/merge-patch+json' };
    return body ? this.request('PATCH', this.pathOf(object.kind, object.metadata.name), call) : object;
  }

  /** A dry run of creating the object under a generated name. */
  tryCreate(object: Manifest): Promise<KubeObject> {
    const { name, namespace: _, ...metadata } = object.metadata;
    return this.request('POST', this.pathOf(object.kind), {
      query: { fieldValidation: 'Strict', dryRun: 'All' },
      body: { ...object, metadata: { ...metadata, generateName: `${name}-` } },
    });
  }

  /** Does nothing if the object is gone or was replaced. A workload remains until its pods are gone. */
  async delete({ kind, metadata: { name, uid } }: KubeObject, isDryRun = false): Promise<void> {
    const propagationPolicy = WORKLOAD_KINDS.includes(kind as Kind) ? 'Foreground' : 'Background';
    const options = { propagationPolicy, preconditions: { uid }, ...(isDryRun && { dryRun: ['All'] }) };
    const body = { kind: 'DeleteOptions', apiVersion: 'v1', ...options };
    await this.request('DELETE', this.pathOf(kind, name), { body }).catch(ignoring(404, 409));
  }

  /** The request must be idempotent. */
  async request<T>(method: string, where: string, call?: Call): Promise<T> {
    const { slots } = this;
    if (slots.free > 0) slots.free--;
    else await new Promise<void>((resolve) => slots.waiting.push(resolve));
    try {
      if (method !== 'GET') await this.beforeWrite?.();
      return await this.client.json<T>(method, where, { ...call, retry: 'idempotent' });
    } finally {
      const next = slots.waiting.shift();
      if (next) next();
      else slots.free++;
    }
  }
}
