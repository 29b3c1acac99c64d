/** Validates Placements, and keeps their authors from changing objects that they could not change directly. */
import type { KindCatalog } from '../../../runtime/kinds/kind-catalog.js';
import type { AdmissionPlugin, AdmissionRequest } from '../../../runtime/writes/admission-plugin.js';
import type { ObjectLookup } from '../../../runtime/writes/object-lookup.js';
import { type FieldError, InvalidError } from '../../../schemas/errors.js';
import { FEDERATED_LABEL, isFederated, isForSites } from '../../../schemas/federation/federated-namespace.js';
import { type Placement, PLACEMENT_TYPE, resolveKind } from '../../../schemas/federation/placement.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import { invalid } from '../../../schemas/meta/field-errors.js';
import { matchesSelector } from '../../../schemas/meta/label-selector.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import type { AdmissionAuthorizer } from '../../../admission/permissions/process-authorizer.js';
import { federatePermission, requirePermission } from './federated-namespaces.js';

interface Dependencies {
  readonly lookup: ObjectLookup;
  readonly kinds: KindCatalog;
  readonly authorizer: AdmissionAuthorizer;
}

export const placementRules = (deps: Dependencies): AdmissionPlugin => ({
  name: 'PlacementRules',
  handles: ({ definition, operation, subresource }) =>
    definition.type === PLACEMENT_TYPE && ['CREATE', 'UPDATE'].includes(operation) && subresource === '',
  async check(request) {
    const placement = request.object as Placement;
    if (deepEqual(request.oldObject?.['spec'], placement.spec)) return;
    // Permissions come first, because the errors of an override can quote its target.
    await checkPermissions(deps, request, placement);
    const errors = await findErrors(deps, placement);
    if (errors.length > 0) throw new InvalidError({ ...request.definition, name: placement.metadata.name }, errors);
  },
});

async function checkPermissions(
  { kinds, authorizer }: Dependencies,
  request: AdmissionRequest,
  { spec, metadata: { namespace } }: Placement,
): Promise<void> {
  if (spec.clusterResources?.length)
    await requirePermission(authorizer, request, federatePermission(namespace), 'send cluster-scoped objects');
  for (const { target } of spec.overrides ?? []) {
    const kind = resolveKind(kinds.stored, target);
    if (!kind?.namespaced) continue;
    const subject = { verb: 'patch', group: kind.group, resource: kind.plural, namespace, name: target.name };
    await requirePermission(authorizer, request, subject, 'override them');
  }
}

async function findErrors({ lookup, kinds }: Dependencies, { spec, metadata }: Placement): Promise<FieldError[]> {
  const { namespace = '' } = metadata;
  const home = await lookup.find('namespaces', namespace);
  if (!isFederated(home) && !isForSites(home)) {
    const reason = `must be a namespace that was created with the label ${FEDERATED_LABEL}=${spec.sites ? 'sites' : 'true'}`;
    return [invalid('metadata.namespace', namespace, reason)];
  }
  const { validatePlacement } = await import('../../../schemas/federation/validate-placement.js');
  const { isPropagatedType, workloadClassOfKind } = await import('../../../schemas/federation/propagated-types.js');
  const objects = new Map<string, readonly KubeObject[]>();
  for (const { target } of spec.overrides ?? []) {
    const { type, namespaced } = resolveKind(kinds.stored, target) ?? {};
    if (!type || !namespaced || !isPropagatedType(type) || objects.has(type)) continue;
    const selector = (workloadClassOfKind(kinds.byType(type)!) && spec.workloads) || {};
    const isSelected = (object: KubeObject) => matchesSelector(selector, object.metadata.labels);
    objects.set(type, (await lookup.all(type, namespace)).filter(isSelected));
  }
  return validatePlacement(spec, {
    kinds: kinds.stored,
    isForSites: isForSites(home),
    objectsOf: (type) => objects.get(type) ?? [],
  });
}
