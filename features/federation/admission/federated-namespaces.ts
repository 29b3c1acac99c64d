/** Guards federated namespaces: who may create and widen them, and that no pod runs in one at the hub. */
import type { AdmissionPlugin, AdmissionRequest } from '../../../runtime/writes/admission-plugin.js';
import { andThen, type ObjectLookup } from '../../../runtime/writes/object-lookup.js';
import { type FieldError, ForbiddenError, InvalidError } from '../../../schemas/errors.js';
import { FEDERATION_NAMESPACE, memberOfNamespace } from '../../../schemas/federation/cluster-profile.js';
import { FEDERATED_LABEL, PERMITTED_CLUSTERS_ANNOTATION } from '../../../schemas/federation/federated-namespace.js';
import { forbidden, invalid, notSupported } from '../../../schemas/meta/field-errors.js';
import { parseLabelSelector } from '../../../schemas/meta/label-selector.js';
import type { KubeObject, Pod } from '../../../schemas/meta/object.js';
import type { AdmissionAuthorizer } from '../../../admission/permissions/process-authorizer.js';
import { forbidPod, isNewPod } from '../../../admission/plugins/completed-pod.js';
import { isInFederatedNamespace } from '../../../admission/plugins/unless-federated.js';

const LABEL_VALUES = ['true', 'sites'];
const LABEL_PATH = `metadata.labels[${FEDERATED_LABEL}]`;
const ANNOTATION_PATH = `metadata.annotations[${PERMITTED_CLUSTERS_ANNOTATION}]`;

const labelOf = (namespace: KubeObject | undefined) => namespace?.metadata.labels?.[FEDERATED_LABEL];
const permittedOf = (namespace: KubeObject | undefined) =>
  namespace?.metadata.annotations?.[PERMITTED_CLUSTERS_ANNOTATION];
const belongsToHub = (name: string): boolean => name === FEDERATION_NAMESPACE || memberOfNamespace(name) !== undefined;
/** Otherwise a user who gets the namespaces that they create could prepare tokens, or Works for a future member. */
const createsHubNamespace = ({ object, oldObject, originator }: AdmissionRequest): boolean =>
  !oldObject &&
  originator.class === 'user' &&
  belongsToHub(object!.metadata.name || (object!.metadata.generateName ?? ''));
const isUnchanged = (request: AdmissionRequest): boolean =>
  labelOf(request.object) === labelOf(request.oldObject) &&
  permittedOf(request.object) === permittedOf(request.oldObject) &&
  !createsHubNamespace(request);

/** Throws ForbiddenError unless the originator may use `verb` on `subject`. */
export async function requirePermission(
  authorizer: AdmissionAuthorizer,
  { originator: { username, uid, groups, extra }, definition, object }: AdmissionRequest,
  subject: { verb: string; group: string; resource: string; namespace: string | undefined; name: string | undefined },
  purpose: string,
): Promise<void> {
  const user = { name: username, uid, groups, extra };
  const question = { user, version: '', subresource: undefined, ...subject } as const;
  if ((await authorizer.authorize(question)).allowed) return;
  throw new ForbiddenError(
    { group: definition.group, resource: definition.plural, name: object!.metadata.name },
    `User "${username}" needs the verb "${subject.verb}" on ${subject.resource} to ${purpose}`,
  );
}

/** Only a ClusterRoleBinding can grant it, because the question names no namespace. */
export const federatePermission = (name: string | undefined) =>
  ({ verb: 'federate', group: '', resource: 'namespaces', namespace: undefined, name }) as const;

function validateFederation(namespace: KubeObject, old: KubeObject | undefined): FieldError[] {
  const [label, permitted, { name }] = [labelOf(namespace), permittedOf(namespace), namespace.metadata];
  if (old && label !== labelOf(old)) return [forbidden(LABEL_PATH, 'can be set only when the namespace is created')];
  if (label !== undefined && !LABEL_VALUES.includes(label)) return [notSupported(LABEL_PATH, label, LABEL_VALUES)];
  if (label && belongsToHub(name)) return [forbidden(LABEL_PATH, 'this namespace belongs to the hub')];
  if (permitted === undefined) return [];
  if (label !== 'true') return [forbidden(ANNOTATION_PATH, `requires the label ${FEDERATED_LABEL}=true`)];
  try {
    parseLabelSelector(permitted);
    return [];
  } catch (error) {
    return [invalid(ANNOTATION_PATH, permitted, (error as Error).message)];
  }
}

export const federatedNamespaces = (authorizer: AdmissionAuthorizer): AdmissionPlugin => ({
  name: 'FederatedNamespaces',
  // The status and finalize subresources can change metadata too.
  handles: ({ definition, operation }) => definition.type === 'namespaces' && ['CREATE', 'UPDATE'].includes(operation),
  ignoresUpdate: ({ mayChange }) =>
    !mayChange('metadata', 'labels', FEDERATED_LABEL) &&
    !mayChange('metadata', 'annotations', PERMITTED_CLUSTERS_ANNOTATION),
  canSkip: isUnchanged,
  async check(request) {
    if (isUnchanged(request)) return;
    const { name } = request.object!.metadata;
    const errors = validateFederation(request.object!, request.oldObject);
    if (errors.length > 0) throw new InvalidError({ ...request.definition, name }, errors);
    const purpose = belongsToHub(name) ? 'create a namespace of the hub' : 'decide which members a namespace may use';
    await requirePermission(authorizer, request, federatePermission(name), purpose);
  },
});

/** Denies in the mutating stage, which unlike the validating one adds no work to other pods. */
export const federatedPods = (known: ObjectLookup): AdmissionPlugin => ({
  name: 'FederatedPods',
  handles: isNewPod,
  change: (request) =>
    andThen(isInFederatedNamespace(known, request), (isDenied) =>
      isDenied
        ? forbidPod(
            request.object as Pod,
            'a federated namespace runs no pods at the hub; create a Job or a Deployment',
          )
        : undefined,
    ),
});
