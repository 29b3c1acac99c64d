/** Finds what an upgrade with Helm would do or refuse, and `kubectl apply` would not. Pure. */
import type { ApiObject } from '../../../client/session.js';
import type { IIngressSpec } from '../../../schemas/api/networking-v1.js';
import { changesBetween } from '../../../schemas/apply/changes.js';
import { intersection, isEmpty } from '../../../schemas/apply/field-set.js';
import { valuesOf } from '../../../schemas/apply/kind-fields.js';
import { readClientManagedFields } from '../../../schemas/apply/managed-fields.js';
import { ownFieldsOf } from '../../../schemas/apply/own-fields.js';
import { controllerOf, keyOf, keyOfObject, type KubeObject } from '../../../schemas/meta/object.js';
import { backendsOf } from '../../../simulator/rehearsal/gaps/routing-problems.js';
import { idOf } from '../../../simulator/rehearsal/model/cluster-copy.js';
import { type Doubt, doubt, present } from '../../../simulator/rehearsal/model/doubts.js';
import { templateOf } from '../../../simulator/rehearsal/model/templates.js';
import type { ReleaseObjects, Source } from '../source.js';
import { findInstallers } from './merge-manifest.js';
import { type Change, listUsedNames } from './pod-remarks.js';

const NAMES_MAX = 10;
const SERVING_KINDS = ['Service', 'Ingress', 'Deployment', 'StatefulSet', 'DaemonSet'];
const KINDS_WITH_DATA = ['PersistentVolumeClaim', 'PersistentVolume', 'Namespace', 'CustomResourceDefinition'];

/** As `namespace/name`. */
export function releaseOf({ metadata: { annotations = {} } }: KubeObject): string | undefined {
  const name = annotations['meta.helm.sh/release-name'];
  return name && `${annotations['meta.helm.sh/release-namespace']}/${name}`;
}

function nameAll(names: readonly string[]): string {
  const rest = names.length - NAMES_MAX;
  return names.slice(0, NAMES_MAX).join(', ') + (rest > 0 ? ` and ${rest} more` : '');
}

/** A Deployment's ReplicaSets inherit its annotations. */
const isDeletedWithRelease = (object: KubeObject): boolean =>
  !controllerOf(object) && object.metadata.annotations?.['helm.sh/resource-policy'] !== 'keep';

/** Kinds of different API groups may have the same name. */
const identityOf = (object: KubeObject): string => `${object.apiVersion.split('/').at(-2) ?? ''} ${idOf(object)}`;

/** An object of the manifests. */
export interface Applied {
  /** With its namespace. Only its metadata, if it is malformed. */
  readonly manifest: KubeObject;
  readonly live: KubeObject | undefined;
}

/** The release that a chart's conventional labels name. It finds an upgrade that renames all of its objects. */
function labelledReleaseOf({ metadata: { namespace, labels } }: KubeObject): string | undefined {
  const manager = labels?.['app.kubernetes.io/managed-by'] ?? labels?.['heritage'];
  const name = labels?.['app.kubernetes.io/instance'] ?? labels?.['release'];
  return manager === 'Helm' && name ? `${namespace}/${name}` : undefined;
}

/** These are doubts and not harm, because the manifests may be only a part of the chart, for kubectl. */
export function findReleaseDoubts(applied: readonly Applied[], { copy, releaseObjects }: Source): Doubt[] {
  const existing = present(applied.map(({ live }) => live));
  const manifests = applied.map(({ manifest }) => manifest);
  const installed = [...Object.values(copy.objects).flat(), ...(releaseObjects?.objects ?? [])];
  const labelled = new Set(present(manifests.map(labelledReleaseOf)));
  const renamed = present(installed.map(releaseOf)).filter((release) => labelled.has(release));
  const releases = [...new Set([...present(existing.map(releaseOf)), ...renamed])];
  if (releases.length === 0) return [];
  const identities = new Set(manifests.map(identityOf));
  const omitted = installed.filter((object) => isDeletedWithRelease(object) && !identities.has(identityOf(object)));
  // Helm installs the directory crds/ without its annotations.
  const foreign = existing.filter((object) => !releaseOf(object) && object.kind !== 'CustomResourceDefinition');
  const used = new Set(manifests.flatMap(listUsedObjects));
  const isLoss = (object: KubeObject): boolean => describeLoss(object, used) !== undefined;
  const doubts = releases.flatMap((release) => {
    const dropped = omitted.filter((object) => releaseOf(object) === release);
    const ofRelease = (objects: readonly KubeObject[], text: string): Doubt[] =>
      objects.length > 0
        ? [doubt('release', release, `a Helm upgrade of ${release} ${text}: ${nameAll(objects.map(idOf))}`)]
        : [];
    return [
      ...ofRelease(
        dropped.filter((object) => !isLoss(object)),
        'would delete what the manifests lack',
      ),
      ...ofRelease(foreign, 'would refuse objects that exist outside the release'),
      ...dropped.filter(isLoss).map((object) => doubtOfLoss(object, release, used)),
    ];
  });
  return [...doubts, ...doubtUnlistedTypes(releaseObjects), ...doubtOmittedSecrets(manifests)];
}

function describeLoss(object: KubeObject, used: ReadonlySet<string>): string | undefined {
  if (KINDS_WITH_DATA.includes(object.kind)) return 'with its data';
  if (used.has(idOf(object))) return 'which the manifests still use';
  return SERVING_KINDS.includes(object.kind) ? 'which may have clients' : undefined;
}

/** It has a name of its own, so that a pipeline that accepts the release's other deletions still stops here. */
function doubtOfLoss(object: KubeObject, release: string, used: ReadonlySet<string>): Doubt {
  const text = `a Helm upgrade of ${release} would delete ${idOf(object)}, ${describeLoss(object, used)}`;
  return doubt('release-loss', idOf(object), text);
}

const isIngress = ({ apiVersion, kind }: KubeObject): boolean =>
  kind === 'Ingress' && apiVersion === 'networking.k8s.io/v1';

/** The IDs of the ServiceAccount, ConfigMaps and Services that a manifest needs. */
function listUsedObjects(manifest: KubeObject): string[] {
  const { namespace = '' } = manifest.metadata;
  const backends = isIngress(manifest) ? backendsOf(manifest) : [];
  const account = templateOf(manifest)?.spec?.serviceAccountName;
  return [
    ...(account ? [`${namespace}/serviceaccount/${account}`] : []),
    ...listUsedNames('ConfigMap', manifest, namespace).map((name) => `${namespace}/configmap/${name}`),
    ...present(backends.map((backend) => backend?.service?.name)).map((name) => `${namespace}/service/${name}`),
  ];
}

function doubtUnlistedTypes(releaseObjects: ReleaseObjects | undefined): Doubt[] {
  if (releaseObjects?.unlisted.length === 0) return [];
  const types = releaseObjects
    ? `could not be listed: ${nameAll(releaseObjects.unlisted)}`
    : 'a saved copy lacks, such as Roles and custom resources';
  return [doubt('unreadable', 'release', `a Helm upgrade may delete objects of types that ${types}`)];
}

/** The keys of the Secrets that the pods or the Ingress of a manifest use. */
function listUsedSecrets(manifest: KubeObject): string[] {
  const { namespace = '' } = manifest.metadata;
  const { tls } = (isIngress(manifest) ? (manifest['spec'] ?? {}) : {}) as IIngressSpec;
  const certificates = present(tls?.map((entry) => entry?.secretName) ?? []);
  return [...listUsedNames('Secret', manifest, namespace), ...certificates].map((name) => keyOf(namespace, name));
}

/** Only a Secret's own annotations say whether it belongs to a release. */
function doubtOmittedSecrets(manifests: readonly KubeObject[]): Doubt[] {
  const applied = new Set(manifests.filter(({ kind }) => kind === 'Secret').map(keyOfObject));
  const text = 'is in use and not in the manifests, so a Helm upgrade deletes it if it belongs to the release';
  return [...new Set(manifests.flatMap(listUsedSecrets))]
    .filter((key) => !applied.has(key))
    .map((key) => doubt('release-secret', key, `Secret ${key} ${text}`));
}

/** Helm 4 and server-side apply refuse to change a field that another manager has set, unless they are forced to. */
export function findConflicts({ definition, next, old }: Change, manifest: ApiObject): Doubt[] {
  const appliers = old ? findInstallers(old).filter(({ operation }) => operation === 'Apply') : [];
  const applier = appliers.find(({ manager }) => manager === 'helm' || manager === 'kubectl')?.manager;
  if (!old || !applier) return [];
  const values = valuesOf(definition);
  const changed = intersection(changesBetween(old, next, values).changed, ownFieldsOf(manifest, values));
  const text = (other: string): string =>
    `${applier} needs --force-conflicts, because ${other} has set a field of ${idOf(next)} that the manifest changes`;
  return (readClientManagedFields(old.metadata.managedFields as unknown[]) ?? [])
    .filter(({ manager, operation }) => manager !== applier || operation !== 'Apply')
    .filter(({ fields }) => !isEmpty(intersection(fields, changed)))
    .map(({ manager }) => doubt('conflict', idOf(next), text(manager)));
}
