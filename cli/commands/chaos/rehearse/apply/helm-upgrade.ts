/** Finds what an upgrade with Helm would do or refuse, and `kubectl apply` would not. Pure. */
import type { ApiObject } from '../../../../../client/session.js';
import { changesBetween } from '../../../../../schemas/apply/changes.js';
import { intersection, isEmpty } from '../../../../../schemas/apply/field-set.js';
import { valuesOf } from '../../../../../schemas/apply/kind-fields.js';
import { readClientManagedFields } from '../../../../../schemas/apply/managed-fields.js';
import { ownFieldsOf } from '../../../../../schemas/apply/own-fields.js';
import { controllerOf, type KubeObject } from '../../../../../schemas/meta/object.js';
import { type ClusterCopy, idOf } from '../../../../../simulator/rehearsal/model/cluster-copy.js';
import { type Doubt, doubt } from '../../../../../simulator/rehearsal/model/doubts.js';
import { findInstallers } from './merge-manifest.js';
import type { Change } from './pod-remarks.js';

const NAMES_MAX = 10;

/** As `namespace/name`. */
function releaseOf({ metadata: { annotations = {} } }: KubeObject): string | undefined {
  const name = annotations['meta.helm.sh/release-name'];
  return name && `${annotations['meta.helm.sh/release-namespace']}/${name}`;
}

function nameAll(objects: readonly KubeObject[]): string {
  const rest = objects.length - NAMES_MAX;
  return objects.slice(0, NAMES_MAX).map(idOf).join(', ') + (rest > 0 ? ` and ${rest} more` : '');
}

/** A Deployment's ReplicaSets inherit its annotations. */
const isDeletedWithRelease = (object: KubeObject): boolean =>
  !controllerOf(object) && object.metadata.annotations?.['helm.sh/resource-policy'] !== 'keep';

/**
 * `existing` are the live objects of the manifests. These are doubts and not harm, because the manifests may be only a
 * part of the chart, for kubectl.
 */
export function findReleaseDoubts(existing: readonly KubeObject[], copy: ClusterCopy): Doubt[] {
  const applied = new Set(existing.map(idOf));
  const releases = [...new Set(existing.flatMap((object) => releaseOf(object) ?? []))];
  const omitted = Object.values(copy.objects)
    .flat()
    .filter((object) => isDeletedWithRelease(object) && !applied.has(idOf(object)));
  // Helm installs the directory crds/ without its annotations.
  const foreign = existing.filter((object) => !releaseOf(object) && object.kind !== 'CustomResourceDefinition');
  return releases.flatMap((release) => {
    const dropped = omitted.filter((object) => releaseOf(object) === release);
    const ofRelease = (objects: readonly KubeObject[], text: string): Doubt[] =>
      objects.length > 0
        ? [doubt('release', release, `a Helm upgrade of ${release} ${text}: ${nameAll(objects)}`)]
        : [];
    return [
      ...ofRelease(dropped, 'would delete what the manifests lack'),
      ...ofRelease(foreign, 'would refuse objects that exist outside the release'),
    ];
  });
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
