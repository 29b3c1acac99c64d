/** The locations in which a namespace's workloads run: sites, members, or the one node of an ordinary cluster. */
import { MULTICLUSTER_VERSION } from '../../../schemas/federation/cluster-profile.js';
import { placementDefinitions } from '../../../schemas/federation/placement-definitions.js';
import { builtInStorageClass } from '../../../schemas/kinds/storage/directory-volumes.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { siteDefinition } from '../../../schemas/sites/site-definition.js';
import { SITE_LABEL } from '../../../schemas/sites/site.js';
import type { SimProcess } from '../../../simulator/world/sim-process.js';
import { type FederationStory, PROFILES } from '../federation/federation-story.js';
import { NAMESPACE, type SimMember } from '../federation/sim-member.js';
import { SiteMachine } from '../sites/site-machine.js';

export const LABELS = { env: 'prod', size: 'large' };

export interface Topology {
  readonly kind: 'sites' | 'clusters' | 'plain';
  readonly locations: readonly string[];
  /** The collection of the objects that have the locations' labels. */
  readonly path: string;
  /** Such an object without its metadata. */
  readonly record: object;
  podsIn(location: string): KubeObject[];
}

export async function startNodes(story: FederationStory, kind: 'sites' | 'plain'): Promise<Topology> {
  const [{ hub, world }, isPlain] = [story, kind === 'plain'];
  const [locations, path] = isPlain ? [['a'], '/api/v1/nodes'] : [['a', 'b', 'c'], '/apis/troupe.dev/v1/sites'];
  const record = { apiVersion: 'troupe.dev/v1', kind: 'Site' };
  const cluster = { world, busOf: (life: SimProcess) => hub.bus.of(life) };
  story.audit.isForMembers = false;
  await story.request('POST', '/apis/storage.k8s.io/v1/storageclasses', builtInStorageClass(true));
  if (!isPlain) await story.define([siteDefinition, ...placementDefinitions]);
  for (const name of locations) {
    new SiteMachine(name, cluster, { cpuCores: 4, rate: 1 }).startAgent();
    await story.until('a node registers', () => hub.get('nodes', name));
    if (isPlain) continue;
    await story.request('POST', path, { ...record, metadata: { name, labels: { ...LABELS, name } } });
    await story.request('PATCH', `/api/v1/nodes/${name}`, { metadata: { labels: { [SITE_LABEL]: name } } });
  }
  const labels = isPlain ? {} : { 'troupe.dev/federated': 'sites' };
  await story.request('POST', '/api/v1/namespaces', { metadata: { name: NAMESPACE, labels } });
  return {
    kind,
    locations,
    path,
    record,
    podsIn: (name) => hub.all('pods').filter(({ spec }) => spec.nodeName === name),
  };
}

export async function startMembers(story: FederationStory): Promise<Topology> {
  await story.start();
  const members = await story.join(8, LABELS, LABELS, LABELS);
  for (const member of members) {
    story.audit.mayLoseObjects.add(member.name);
    member.onChange.push((object, before) => {
      if ((object ?? before)!.kind === 'StatefulSet') applyRetention(member, object, before);
      if (object?.kind === 'HorizontalPodAutoscaler' && !before) autoscale(member, object);
    });
  }
  return {
    kind: 'clusters',
    locations: members.map(({ name }) => name),
    path: PROFILES,
    record: { apiVersion: MULTICLUSTER_VERSION, kind: 'ClusterProfile', spec: { clusterManager: { name: 'troupe' } } },
    podsIn: (location) => members.find(({ name }) => name === location)!.api.all('Pod'),
  };
}

/** Models how Kubernetes creates and deletes the claims of a StatefulSet. */
function applyRetention({ api }: SimMember, set: KubeObject | undefined, before: KubeObject | undefined): void {
  const { metadata, spec } = (set ?? before)!;
  const { whenDeleted, whenScaled } = spec.persistentVolumeClaimRetentionPolicy;
  const claimOf = (ordinal: number) => ({
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { namespace: NAMESPACE, name: `data-${metadata.name}-${ordinal}`, labels: { app: metadata.name } },
  });
  if (!set) {
    const own = api.all('PersistentVolumeClaim').filter((claim) => claim.metadata.labels?.['app'] === metadata.name);
    for (const claim of whenDeleted === 'Delete' ? own : []) api.remove(claim);
    return;
  }
  for (let ordinal = 0; ordinal < spec.replicas; ordinal++) api.put(claimOf(ordinal));
  if (whenScaled !== 'Delete') return;
  for (let ordinal = spec.replicas; ordinal < api.podsOf(set).length; ordinal++) api.remove(claimOf(ordinal));
}

function autoscale(member: SimMember, { spec }: KubeObject): void {
  const target = member.find(spec.scaleTargetRef.kind, spec.scaleTargetRef.name);
  if (target) member.api.put({ ...target, spec: { ...target['spec'], replicas: spec.minReplicas } });
}
