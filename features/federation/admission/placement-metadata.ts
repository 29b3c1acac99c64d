/** Validates the labels and annotations of sites and federations. Values that a write leaves as they are always pass. */
import type { AdmissionPlugin, AdmissionRequest } from '../../../runtime/writes/admission-plugin.js';
import type { ObjectLookup } from '../../../runtime/writes/object-lookup.js';
import { type FieldError, InvalidError } from '../../../schemas/errors.js';
import { CLUSTER_PROFILE_TYPE, FENCED_ANNOTATION, NAME_LABEL } from '../../../schemas/federation/cluster-profile.js';
import {
  ADOPT_ANNOTATION,
  HUB_ONLY_ANNOTATION,
  isFederated,
  isForSites,
  MEMBER_SCALED_ANNOTATION,
  RELEASE_ANNOTATION,
} from '../../../schemas/federation/federated-namespace.js';
import {
  CLAIM_TYPE,
  COPIED_TYPES,
  COPIED_WORKLOAD_TYPES,
  COPY_OF_ANNOTATION,
  runsAsCopies,
} from '../../../schemas/federation/site-copies.js';
import type { KindDefinition } from '../../../schemas/kinds/kind.js';
import { forbidden, invalid, notSupported } from '../../../schemas/meta/field-errors.js';
import { controllerOf, type KubeObject } from '../../../schemas/meta/object.js';
import { SHARED_LABEL, SITE_LABEL } from '../../../schemas/sites/site.js';
import { RETAINED_FROM_ANNOTATION } from '../../../schemas/federation/retained-objects.js';

const BOOLEANS = ['true', 'false'];
const HUB_SWITCHES = [HUB_ONLY_ANNOTATION, ADOPT_ANNOTATION, MEMBER_SCALED_ANNOTATION];
const SWITCHES = [SHARED_LABEL, FENCED_ANNOTATION, RELEASE_ANNOTATION, ...HUB_SWITCHES];
const LABELS = [SITE_LABEL, SHARED_LABEL, NAME_LABEL];
const NAMES = [SITE_LABEL, NAME_LABEL, COPY_OF_ANNOTATION, RETAINED_FROM_ANNOTATION, ...SWITCHES];
const FIELDS = ['labels', 'annotations'] as const;

interface Change {
  readonly field: (typeof FIELDS)[number];
  readonly name: string;
  readonly path: string;
  readonly before: string | undefined;
  readonly value: string | undefined;
}

/** Leaves out the most frequently written types, on which none of these names has an effect. */
export const isPlaceable = ({ type }: KindDefinition): boolean =>
  !['pods', 'events', 'leases.coordination.k8s.io'].includes(type);

export const copiesOf = async (lookup: ObjectLookup, type: string, { metadata }: KubeObject): Promise<KubeObject[]> =>
  (await lookup.all(type, metadata.namespace)).filter((one) => controllerOf(one)?.uid === metadata.uid);

const changesOf = ({ object, oldObject }: AdmissionRequest): Change[] =>
  FIELDS.flatMap((field) => {
    const [old = {}, now = {}] = [oldObject?.metadata[field], object!.metadata[field]];
    const changed = NAMES.filter((name) => old[name] !== now[name]);
    return changed.map((name) => ({
      field,
      name,
      path: `metadata.${field}[${name}]`,
      before: old[name],
      value: now[name],
    }));
  });

const isMisplaced = ({ field, name }: Change): boolean => LABELS.includes(name) !== (field === 'labels');

function findValueError({ definition: { type }, object }: AdmissionRequest, change: Change): FieldError | undefined {
  const { field, name, path, value } = change;
  if (value === undefined) return undefined;
  if (isMisplaced(change)) return forbidden(path, `must be ${field === 'labels' ? 'an annotation' : 'a label'}`);
  if (name === RETAINED_FROM_ANNOTATION) return forbidden(path, 'is set only by the control plane');
  if (SWITCHES.includes(name) && !BOOLEANS.includes(value)) return notSupported(path, value, BOOLEANS);
  if (name === SITE_LABEL && /[A-Z_]/.test(value))
    return invalid(path, value, 'must be the name of a Site, which has no capitals or underscores');
  if (name === FENCED_ANNOTATION && type !== CLUSTER_PROFILE_TYPE)
    return forbidden(path, 'applies only to a ClusterProfile');
  const isRenamed = name === NAME_LABEL && type === CLUSTER_PROFILE_TYPE && value !== object!.metadata.name;
  return isRenamed ? invalid(path, value, "must be the member's name") : undefined;
}

/** In a namespace for sites, an object stays an original, a copy or a single object, because each has its own pods and volumes. */
async function findRoleError(
  lookup: ObjectLookup,
  request: AdmissionRequest,
  change: Change,
): Promise<FieldError | undefined> {
  const [{ type, kind }, object, old] = [request.definition, request.object!, request.oldObject];
  const { name, path, before, value } = change;
  if (isMisplaced(change) || ![SITE_LABEL, COPY_OF_ANNOTATION, HUB_ONLY_ANNOTATION].includes(name)) return undefined;
  if (
    old?.metadata.annotations?.[COPY_OF_ANNOTATION] &&
    old.metadata.labels?.[SITE_LABEL] &&
    controllerOf(old)?.kind === kind
  )
    return forbidden(path, "may not change on a site's copy");
  if (type !== CLAIM_TYPE && !COPIED_WORKLOAD_TYPES.includes(type)) return undefined;
  if (name === SITE_LABEL && value !== undefined && runsAsCopies(type, old ?? object))
    return forbidden(
      path,
      "marks the copies of an object; to run a workload in one site, put it in the pods' nodeSelector",
    );
  if (!old || runsAsCopies(type, old) === runsAsCopies(type, object)) return undefined;
  // What an earlier version has accepted can be undone.
  const hasCopies = (await copiesOf(lookup, type, old)).length > 0;
  const isCorrection = name === SITE_LABEL ? type !== CLAIM_TYPE : !hasCopies && !BOOLEANS.includes(before ?? 'false');
  if (isCorrection || (hasCopies && runsAsCopies(type, object))) return undefined;
  return forbidden(
    path,
    'is fixed at creation in a namespace for sites, because the sites would lose their pods or volumes',
  );
}

export const placementMetadata = (lookup: ObjectLookup): AdmissionPlugin => ({
  name: 'PlacementMetadata',
  isFor: (originator) => originator.class === 'user',
  handles: ({ definition, operation, subresource }) =>
    ['CREATE', 'UPDATE'].includes(operation) && subresource === '' && isPlaceable(definition),
  ignoresUpdate: ({ mayChange }) => !FIELDS.some((field) => NAMES.some((name) => mayChange('metadata', field, name))),
  canSkip: (request) => changesOf(request).length === 0,
  async check(request) {
    const changes = changesOf(request);
    if (changes.length === 0) return;
    const [{ type }, { name, namespace }] = [request.definition, request.object!.metadata];
    const home = namespace ? await lookup.find('namespaces', namespace) : undefined;
    const isSent = namespace ? isFederated(home) : type !== 'namespaces';
    const errors: FieldError[] = [];
    for (const change of changes) {
      // A member must accept what its hub has stored.
      if (HUB_SWITCHES.includes(change.name) && !isSent && !isForSites(home)) continue;
      let error = findValueError(request, change);
      const isRelease = change.name === RELEASE_ANNOTATION && change.value === 'true';
      if (isRelease && !isSent)
        error ??= forbidden(change.path, 'applies only to single objects that a hub sends to members');
      if (isRelease && (request.oldObject?.metadata.deletionTimestamp || home?.object.metadata.deletionTimestamp))
        error ??= forbidden(change.path, 'cannot take back the deletion of the object or its namespace');
      if (isForSites(home) && COPIED_TYPES.includes(type)) error ??= await findRoleError(lookup, request, change);
      if (error) errors.push(error);
    }
    if (errors.length > 0) throw new InvalidError({ ...request.definition, name }, errors);
  },
});
