/** The objects that an extension needs wherever it runs: its CRD or policy, its service account and its roles. */
import type { Extension } from '../definitions/extension.js';
import { crdManifest } from './crd-manifest.js';
import { validSecondsOf } from './field-checks.js';
import {
  EXTENSION_LABEL,
  EXTENSION_NAMESPACE,
  isResource,
  KIND_ANNOTATION,
  Lease,
  qualifiedNameOf,
  ScoringPolicy,
} from './names.js';
import { type Permission, permissionsOf } from './permissions.js';

export interface ExtensionObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly annotations?: Readonly<Record<string, string>>;
    readonly labels?: Readonly<Record<string, string>>;
  };
  readonly [field: string]: unknown;
}

const RBAC_GROUP = 'rbac.authorization.k8s.io';

const namespaceManifest: ExtensionObject = {
  apiVersion: 'v1',
  kind: 'Namespace',
  metadata: { name: EXTENSION_NAMESPACE, labels: { 'pod-security.kubernetes.io/enforce': 'restricted' } },
};

/** Marks objects as parts of an extension, by which `deploy` and `remove` find them again. */
export const labelled = (name: string, objects: readonly ExtensionObject[]): ExtensionObject[] =>
  objects.map((object) => ({ ...object, metadata: { ...object.metadata, labels: { [EXTENSION_LABEL]: name } } }));

function roleManifests(name: string, namespace: string | undefined, permissions: readonly Permission[]) {
  const kind = namespace ? 'Role' : 'ClusterRole';
  const head = { apiVersion: `${RBAC_GROUP}/v1`, kind, metadata: { name: qualifiedNameOf(name), namespace } };
  const rules = permissions.map(({ group, resource, name: only, verbs }) => ({
    apiGroups: [group],
    resources: [resource],
    ...(only && { resourceNames: [only] }),
    verbs,
  }));
  const roleRef = { apiGroup: RBAC_GROUP, kind, name: head.metadata.name };
  const subjects = [{ kind: 'ServiceAccount', name, namespace: EXTENSION_NAMESPACE }];
  return [
    { ...head, rules },
    { ...head, kind: `${kind}Binding`, roleRef, subjects },
  ];
}

function metadataOf(extension: Extension): ExtensionObject['metadata'] {
  const metadata = { name: extension.name, namespace: EXTENSION_NAMESPACE };
  if (extension.type !== 'operator') return metadata;
  const kind = JSON.stringify(extension.kind, ['apiVersion', 'kind', 'plural', 'namespaced']);
  return { ...metadata, annotations: { [KIND_ANNOTATION]: kind } };
}

function ownObjects(extension: Extension): ExtensionObject[] {
  if (extension.type === 'admission') return [];
  const { name } = extension;
  const lease = { apiVersion: Lease.apiVersion, kind: Lease.kind, metadata: metadataOf(extension) };
  if (extension.type === 'operator')
    return [...(isResource(extension.kind) ? [crdManifest(extension.kind)] : []), lease];
  const spec = {
    weight: extension.weight ?? 1,
    podSelector: extension.pods ?? {},
    validForSeconds: validSecondsOf(extension),
  };
  return [{ apiVersion: ScoringPolicy.apiVersion, kind: ScoringPolicy.kind, metadata: { name }, spec }, lease];
}

/** What an extension needs that runs with its user's credentials. */
export const definitionManifests = (extension: Extension): ExtensionObject[] => [
  namespaceManifest,
  ...labelled(extension.name, ownObjects(extension)),
];

/** What an extension needs that runs as its own service account. */
export function accessManifests(extension: Extension): ExtensionObject[] {
  const { name } = extension;
  const byNamespace = Map.groupBy(permissionsOf(extension), ({ namespace }) => namespace);
  return [
    ...definitionManifests(extension),
    ...labelled(name, [
      { apiVersion: 'v1', kind: 'ServiceAccount', metadata: metadataOf(extension) },
      ...[...byNamespace].flatMap(([namespace, permissions]) => roleManifests(name, namespace, permissions)),
    ]),
  ];
}
