/** Gathers the evidence about Services for one search. It parses pods only for a Service that needs them. */
import { countEndpointsOfPorts, type ServiceEvidence } from '../../../health/service-health.js';
import type { LabelledPod } from '../../../networking/trace/missing-endpoints.js';
import type { CacheEntry } from '../../../runtime/views/resource-cache.js';
import type { IObjectMeta } from '../../../schemas/api/meta-v1.js';
import type { EndpointSlice } from '../../../schemas/kinds/networking/endpoint-slice.js';
import { containsLabels } from '../../../schemas/meta/label-selector.js';
import { controllerOf, keyOf, type KubeObject, type Pod, type Service } from '../../../schemas/meta/object.js';
import { parseTime } from '../../../schemas/meta/time.js';
import { SITE_LABEL } from '../../../schemas/sites/site.js';
import { conditionWith } from './finding.js';
import type { ProblemScope } from './problem-scope.js';

type Labels = Readonly<Record<string, string>>;

const WORKLOAD_TYPES = [
  'deployments.apps',
  'statefulsets.apps',
  'daemonsets.apps',
  'replicasets.apps',
  'replicationcontrollers',
  'jobs.batch',
  'cronjobs.batch',
];
/** Controllers add these to a template's labels. */
const POD_ONLY_LABELS = [
  'statefulset.kubernetes.io/pod-name',
  'apps.kubernetes.io/pod-index',
  'controller-revision-hash',
  'pod-template-hash',
];
/** Pods that a Service does not select serve only to suggest a fix, so a sample is enough. */
const OTHER_PODS_MAX = 1_000;

/** The slices with which each Service was last found to have only ready endpoints, on all ports. */
const servedWith = new WeakMap<CacheEntry, string>();
const templateLabels = new WeakMap<CacheEntry, Labels | undefined>();

function templateLabelsOf({ object: { spec } }: CacheEntry): Labels | undefined {
  return (spec?.jobTemplate?.spec ?? spec)?.template?.metadata?.labels;
}

/** Only the bytes include managedFields. */
function lastWriteMsOf({ bytes }: CacheEntry): number {
  const { metadata } = JSON.parse(Buffer.from(bytes).toString()) as { metadata: IObjectMeta };
  const times = [metadata.creationTimestamp, ...(metadata.managedFields ?? []).map(({ time }) => time)];
  return Math.max(...times.map((time) => parseTime(time ?? '') || 0));
}

export class ServiceSurvey {
  #slices: Promise<ReadonlyMap<string, readonly CacheEntry[]>> | undefined;

  constructor(
    private readonly scope: ProblemScope,
    readonly nowMs: number,
  ) {}

  /** Parses nothing if neither the Service nor its slices have changed since it was last true. */
  async isFullyServed(entry: CacheEntry): Promise<boolean> {
    const slices = await this.#slicesOf(entry);
    const versions = slices.map(({ resourceVersion }) => resourceVersion).join();
    if (servedWith.get(entry) === versions) return true;
    const objects = slices.map(({ object }) => object as EndpointSlice);
    const portCount = (entry.object as Service).spec?.ports?.length ?? 0;
    const isServed = countEndpointsOfPorts(objects, portCount).serving === 'all';
    if (isServed) servedWith.set(entry, versions);
    return isServed;
  }

  async evidenceOf(entry: CacheEntry): Promise<ServiceEvidence> {
    const service = entry.object as Service;
    const selector = service.spec?.selector ?? {};
    const candidates = Object.keys(selector).length > 0 ? await this.scope.listLookup('pods', entry.namespace) : [];
    const pods = candidates.filter(({ labels }) => containsLabels(selector, labels)).map(({ object }) => object as Pod);
    return {
      service,
      slices: (await this.#slicesOf(entry)).map(({ object }) => object as EndpointSlice),
      pods,
      workloads: await this.#workloadsOf(entry, selector),
      offlineNodes: await this.#offlineNodesOf(pods),
      nowMs: this.nowMs,
    };
  }

  /** When the Service or its endpoints last changed. */
  async lastChangeMsOf(entry: CacheEntry): Promise<number> {
    return Math.max(...[entry, ...(await this.#slicesOf(entry))].map(lastWriteMsOf));
  }

  async otherPodsOf({ namespace }: CacheEntry): Promise<LabelledPod[]> {
    const pods = (await this.scope.listLookup('pods', namespace)).slice(0, OTHER_PODS_MAX);
    return pods.map(({ name, labels }) => ({ metadata: { name, ...(labels && { labels }) } }));
  }

  async #slicesOf({ key }: CacheEntry): Promise<readonly CacheEntry[]> {
    this.#slices ??= this.scope
      .listLookup('endpointslices.discovery.k8s.io')
      .then((all) =>
        Map.groupBy(all, ({ namespace, labels }) => keyOf(namespace, labels?.['kubernetes.io/service-name'] ?? '')),
      );
    return (await this.#slices).get(key) ?? [];
  }

  /** A Deployment's old ReplicaSets are always scaled to zero, so they do not count. */
  async #workloadsOf({ namespace }: CacheEntry, selector: Labels): Promise<KubeObject[]> {
    if (Object.keys(selector).length === 0) return [];
    const wanted = Object.fromEntries(Object.entries(selector).filter(([key]) => !POD_ONLY_LABELS.includes(key)));
    const lists = await Promise.all(WORKLOAD_TYPES.map((type) => this.scope.listLookup(type, namespace)));
    return lists
      .flat()
      .filter(({ ties }) => controllerOf({ metadata: ties })?.kind !== 'Deployment')
      .filter((entry) => containsLabels(wanted, templateLabels.getOrInsertComputed(entry, templateLabelsOf)))
      .map(({ object }) => object);
  }

  async #offlineNodesOf(pods: readonly Pod[]): Promise<ReadonlySet<string>> {
    const nodes = await this.scope.load('nodes');
    const isOffline = (name: string): boolean => {
      const node = nodes?.get(name);
      return node?.labels?.[SITE_LABEL] !== undefined && conditionWith(node.object, 'Ready', 'Unknown') !== undefined;
    };
    return new Set([...new Set(pods.flatMap(({ spec }) => spec.nodeName ?? []))].filter(isOffline));
  }
}
