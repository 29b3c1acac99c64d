/** Objects as a backup of the namespace `shop` has them. */
import type { KubeObject, Node, Pod } from '../../../../../schemas/meta/object.js';

/** `type` is such as `apps/v1 Deployment`, or only a core kind. */
export function anObject(type: string, name: string, rest: object = {}, metadata: object = {}): KubeObject {
  const [kind, apiVersion = 'v1'] = type.split(' ').reverse();
  const namespace = /^(Namespace|Node|PersistentVolume)$/.test(type) ? undefined : 'shop';
  return {
    apiVersion,
    kind,
    metadata: { namespace, name, uid: `${kind}-${name}`, ...metadata },
    ...rest,
  } as KubeObject;
}

export const ownedBy = (kind: string, name: string) => ({
  ownerReferences: [{ apiVersion: 'apps/v1', kind, name, uid: `${kind}-${name}`, controller: true }],
});

export const mounting = (...sources: object[]) => ({
  containers: [
    { name: 'app', image: 'app', volumeMounts: sources.map((_, i) => ({ name: `v${i}`, mountPath: `/v${i}` })) },
  ],
  volumes: sources.map((source, i) => ({ name: `v${i}`, ...source })),
});

export const aPod = (name: string, claims: string[], spec: object = {}, metadata: object = {}): Pod =>
  anObject(
    'Pod',
    name,
    { spec: { ...mounting(...claims.map((claimName) => ({ persistentVolumeClaim: { claimName } }))), ...spec } },
    metadata,
  ) as Pod;

export const aNode = (name: string, spec: object = {}, labels: object = {}, ready = 'True'): Node =>
  anObject(
    'Node',
    name,
    { spec, status: { allocatable: { cpu: '2' }, conditions: [{ type: 'Ready', status: ready }] } },
    { labels, creationTimestamp: '2026-01-01T00:00:00Z' },
  ) as Node;
