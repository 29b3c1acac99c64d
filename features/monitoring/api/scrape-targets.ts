/** Lists the cluster's targets in the format of Prometheus' HTTP service discovery. */
import type { ResourceCaches } from '../../../runtime/views/resource-cache.js';
import { joinHostPort } from '../../../schemas/addresses/listen-address.js';
import { BadRequestError } from '../../../schemas/errors.js';
import { readyEndpointsOf } from '../../../schemas/kinds/core/api-service-objects.js';
import type { Pod } from '../../../schemas/meta/object.js';
import { isJob, type Job, JOBS, NODE_JOBS_ANNOTATION } from '../../../schemas/monitoring/monitoring-settings.js';
import { SITE_LABEL } from '../../../schemas/sites/site.js';
import type { Query } from '../../../gateway/query.js';
import { SCRAPE_ANNOTATION, wantsScraping } from './pod-endpoint.js';
import { isDormantSpare } from '../../../schemas/kinds/pod/spares.js';

export interface TargetGroup {
  readonly targets: readonly [string];
  readonly labels: Readonly<Record<string, string>>;
}

export interface TargetSources {
  readonly caches: ResourceCaches;
  /** The address by which the caller reached this gateway. */
  readonly address: string;
  readonly isSingleProcess: boolean;
  hosts(): Promise<readonly string[]>;
  hasNodeExporters(): Promise<boolean>;
}

const SIMULATED_LABEL = 'node.troupe.dev/simulated';
const KUBELET_PATHS = ['', '/cadvisor', '/probes'];

/** Throws BadRequestError for an unknown job. */
function jobsOf(query: Query): ReadonlySet<Job> {
  const listed = (parameter: string): Job[] =>
    query
      .all(parameter)
      .flatMap((list) => list.split(','))
      .filter((name) => name !== '')
      .map((name) => {
        if (isJob(name)) return name;
        throw new BadRequestError(`unknown job ${JSON.stringify(name)}: the jobs are ${JOBS.join(', ')}`);
      });
  const [wanted, excluded] = [listed('job'), listed('exclude')];
  return new Set((wanted.length > 0 ? wanted : JOBS).filter((job) => !excluded.includes(job)));
}

/** Nodes of sites and their pods are listed only with `sites=true`, because their links may be metered. */
export async function listTargets(sources: TargetSources, query: Query): Promise<TargetGroup[]> {
  const { caches, address } = sources;
  const jobs = jobsOf(query);
  const groups: TargetGroup[] = [];
  const add = (job: Job, instance: string, path: string, more: TargetGroup['labels'] = {}, at = address) => {
    const labels = { __scheme__: 'https', __metrics_path__: path, job, instance, ...more };
    if (jobs.has(job)) groups.push({ targets: [at], labels });
  };

  for (const gateway of await gatewaysOf(sources)) add('apiserver', gateway, '/metrics', {}, gateway);
  add('kube-state-metrics', 'cluster', '/metrics/state');
  const hasHostJobs = jobs.has('troupe-host') || jobs.has('kube-scheduler') || jobs.has('kube-controller-manager');
  for (const host of hasHostJobs ? await sources.hosts() : []) {
    add('troupe-host', host, `/metrics/hosts/${host}`);
    add('kube-scheduler', host, `/metrics/hosts/${host}/scheduler`);
    add('kube-controller-manager', host, `/metrics/hosts/${host}/controllers`);
  }

  const withSites = query.boolean('sites') ?? false;
  const nodes = (await caches.of('nodes')).list().filter(({ labels }) => withSites || !labels?.[SITE_LABEL]);
  const hasExporters = jobs.has('node-exporter') && (await sources.hasNodeExporters());
  for (const { name: node, object } of nodes) {
    const base = `/metrics/nodes/${node}`;
    for (const path of KUBELET_PATHS) add('kubelet', node, base + path, { node, metrics_path: `/metrics${path}` });
    const served = object.metadata.annotations?.[NODE_JOBS_ANNOTATION]?.split(',') ?? [];
    if (served.includes('kube-proxy')) add('kube-proxy', node, `${base}/proxy`, { node });
    if (served.includes('node-exporter') && hasExporters) add('node-exporter', node, `${base}/node-exporter`, { node });
  }

  const names = new Set(nodes.flatMap(({ name, labels }) => (labels?.[SIMULATED_LABEL] === 'true' ? [] : name)));
  for (const entry of jobs.has('kubernetes-pods') ? (await caches.of('pods')).list() : []) {
    const { bytes, key, name: pod, namespace = '' } = entry;
    // Searching the bytes spares parsing the pods without the annotation.
    if (!Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).includes(SCRAPE_ANNOTATION)) continue;
    const object = entry.object as Pod;
    const { nodeName: node = '' } = object.spec;
    if (wantsScraping(object) && names.has(node) && !isDormantSpare(object))
      add('kubernetes-pods', key, `/metrics/pods/${key}`, { namespace, pod, node });
  }
  return groups;
}

/** Each of several gateways is scraped at its own address, because a load balancer would mix up their counters. */
async function gatewaysOf({ caches, address, isSingleProcess }: TargetSources): Promise<readonly string[]> {
  if (isSingleProcess) return [address];
  const slice = (await caches.of('endpointslices.discovery.k8s.io')).get('default/kubernetes');
  const { addresses, port } = readyEndpointsOf(slice?.object);
  return addresses.length > 1 ? addresses.map((host) => joinHostPort(host, port)) : [address];
}
