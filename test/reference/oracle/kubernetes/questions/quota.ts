/** The quota usage of a namespace's objects. */
import { usageOf } from '../../../../../schemas/kinds/quota/object-usage.js';
import { usedOf } from '../../../../../schemas/kinds/quota/quota-usage.js';
import type { KubeObject } from '../../../../../schemas/meta/object.js';
import { type Mechanism, oneOf, type Pick, picksFor, someOf, sortedJson } from '../mechanism.js';

const NOW = '2026-01-01T00:00:00Z';
const AMOUNTS: Readonly<Record<string, readonly string[]>> = {
  cpu: ['100m', '1', '1500m', '0'],
  memory: ['64Mi', '1Gi', '100Ki', '0'],
  'ephemeral-storage': ['1Gi', '500Mi'],
  'hugepages-2Mi': ['2Mi', '4Mi'],
  'example.com/gpu': ['1', '2'],
};
const CLASSES = ['fast', 'slow'];
const COMPUTE = ['cpu', 'memory', 'ephemeral-storage'].flatMap((name) => [name, `requests.${name}`, `limits.${name}`]);
const OF_PODS = [
  ...COMPUTE,
  'hugepages-2Mi',
  'requests.hugepages-2Mi',
  'requests.example.com/gpu',
  'pods',
  'count/pods',
];
const OF_CLAIMS = ['persistentvolumeclaims', 'requests.storage'];
const OF_OTHERS = ['services', 'count/services', 'services.nodeports', 'services.loadbalancers'].concat(
  OF_CLAIMS,
  'count/persistentvolumeclaims',
  CLASSES.flatMap((name) => OF_CLAIMS.map((what) => `${name}.storageclass.storage.k8s.io/${what}`)),
);

const amounts = (pick: Pick, most: number) =>
  Object.fromEntries(
    Object.entries(AMOUNTS)
      .slice(0, most)
      .flatMap(([name, all]) => (pick(2) > 0 ? [[name, oneOf(pick, all)]] : [])),
  );
const resources = (pick: Pick, most = 5) => ({ requests: amounts(pick, most), limits: amounts(pick, most) });

function aPod(pick: Pick): object {
  const container = (name: string) => ({ name, resources: pick(4) > 0 ? resources(pick) : {} });
  const init = (name: string) => ({ ...container(name), ...(pick(2) > 0 && { restartPolicy: 'Always' }) });
  const namespaced = oneOf(pick, [{ namespaces: ['b'] }, { namespaceSelector: {} }, {}]);
  const term = { topologyKey: 'zone', ...namespaced };
  const containers = ['a', 'b'].slice(pick(2)).map(container);
  const spec = {
    containers,
    initContainers: ['i', 'j'].slice(pick(3)).map(init),
    ...(pick(5) === 0 && { resources: resources(pick, 2) }),
    ...(pick(4) === 0 && { overhead: amounts(pick, 2) }),
    ...(pick(3) === 0 && { activeDeadlineSeconds: 60 }),
    ...(pick(2) === 0 && { priorityClassName: oneOf(pick, ['high', 'low']) }),
    ...(pick(4) === 0 && {
      affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } },
    }),
  };
  const deletionTimestamp = oneOf(pick, ['2025-12-31T23:59:00Z', '2025-12-31T23:59:50Z']);
  const deletion = pick(5) === 0 ? { deletionTimestamp, deletionGracePeriodSeconds: oneOf(pick, [1, 30]) } : {};
  // A node may still have resources allocated that the pod no longer requests.
  const given = ({ name }: { readonly name: string }) =>
    pick(4) === 0 ? [{ name, resources: resources(pick, 2), allocatedResources: amounts(pick, 2) }] : [];
  const type = 'PodResizePending';
  const status = {
    phase: oneOf(pick, ['Pending', 'Running', 'Succeeded', 'Failed']),
    containerStatuses: containers.flatMap(given),
    initContainerStatuses: spec.initContainers.flatMap(given),
    conditions: oneOf(pick, [[], [{ type, reason: 'Infeasible' }], [{ type, reason: 'Deferred' }]]),
  };
  return { kind: 'Pod', metadata: deletion, spec, status };
}

function aService(pick: Pick): object {
  const ports = [80, 81, 82].slice(pick(4)).map((port) => ({ port, ...(pick(2) > 0 && { nodePort: 30_000 + port }) }));
  const type = oneOf(pick, ['ClusterIP', 'NodePort', 'LoadBalancer', 'ExternalName']);
  const allocation = pick(3) === 0 ? { allocateLoadBalancerNodePorts: false } : {};
  return { kind: 'Service', metadata: {}, spec: { type, ports, ...allocation } };
}

function aClaim(pick: Pick): object {
  const storage = () => ({ storage: oneOf(pick, ['1Gi', '500Mi', '2Gi']) });
  const spec = {
    ...(pick(3) > 0 && { storageClassName: oneOf(pick, CLASSES) }),
    ...(pick(3) === 0 && { volumeAttributesClassName: 'gold' }),
    resources: { requests: storage() },
  };
  const status = pick(3) === 0 ? { allocatedResources: storage() } : {};
  return { kind: 'PersistentVolumeClaim', metadata: {}, spec, status };
}

/** Each kind has its own scopes. */
function scopes(pick: Pick, isOfPods: boolean): object {
  if (!isOfPods) {
    const requirement = oneOf(pick, [
      { operator: 'Exists' },
      { operator: 'DoesNotExist' },
      { operator: 'In', values: ['gold', 'silver'] },
    ]);
    const matchExpressions = [{ scopeName: 'VolumeAttributesClass', ...requirement }];
    return pick(4) === 0 ? { scopeSelector: { matchExpressions } } : {};
  }
  const values = ['high'];
  const priority = oneOf(pick, [{ operator: 'In', values }, { operator: 'NotIn', values }, { operator: 'Exists' }]);
  const matchExpressions = [{ scopeName: 'PriorityClass', ...priority }];
  const plain = ['Terminating', 'NotTerminating', 'BestEffort', 'NotBestEffort', 'CrossNamespacePodAffinity'];
  return {
    ...(pick(2) === 0 && { scopes: [oneOf(pick, plain)] }),
    ...(pick(3) === 0 && { scopeSelector: { matchExpressions } }),
  };
}

interface QuotaQuestion {
  readonly now: string;
  readonly spec: { readonly hard: Readonly<Record<string, string>> };
  readonly objects: readonly KubeObject[];
}

const TYPES = { Pod: 'pods', Service: 'services', PersistentVolumeClaim: 'persistentvolumeclaims' } as const;

export const quotaUsages: Mechanism<QuotaQuestion> = {
  name: 'quota-usages',
  cases: 10_000,
  ask(number) {
    const pick = picksFor(number, this.name);
    const isOfPods = pick(3) > 0;
    const make = isOfPods ? [aPod] : [aService, aClaim];
    const objects = Array.from({ length: 1 + pick(3) }, (_, i) => {
      const object = oneOf(pick, make)(pick) as KubeObject;
      return { ...object, metadata: { ...object.metadata, name: `o${i}`, namespace: 'a' } };
    });
    const names = someOf(pick, isOfPods ? OF_PODS : OF_OTHERS);
    const spec = { hard: Object.fromEntries(names.map((name) => [name, '1'])), ...scopes(pick, isOfPods) };
    return { now: NOW, spec, objects };
  },
  answer({ now, spec, objects }) {
    const metadata = { name: 'q', uid: 'q', namespace: 'a', resourceVersion: '1', creationTimestamp: '' };
    const quota = { apiVersion: 'v1', kind: 'ResourceQuota', metadata, spec };
    const usages = Object.entries(TYPES).map(
      ([kind, type]) =>
        [type, objects.filter((object) => object.kind === kind).map((object) => usageOf(type, object))] as const,
    );
    return sortedJson(usedOf(quota as never, new Map(usages), Date.parse(now)).used);
  },
};
