/**
 * Splits the permission to write a ResourceClaim's status, so that a driver cannot allocate devices or report on those of
 * other drivers. The allocation needs `resourceclaims/binding`, and a driver's device statuses `resourceclaims/driver`.
 */
import type { AccessQuestion } from '../../schemas/cel/values/authorizer.js';
import { type FieldError, InvalidError } from '../../schemas/errors.js';
import { RESOURCE_CLAIMS } from '../../schemas/kinds/devices/claims-of-pod.js';
import type { ResourceClaim } from '../../schemas/kinds/devices/resource-claim.js';
import { deepEqual } from '../../schemas/meta/deep-equal.js';
import { forbidden } from '../../schemas/meta/field-errors.js';
import type { AdmissionPlugin } from '../../runtime/writes/admission-plugin.js';
import type { Originator } from '../../runtime/writes/resource-client.js';
import type { AdmissionAuthorizer } from '../permissions/process-authorizer.js';

type Status = NonNullable<ResourceClaim['status']>;

/** Admission does not know which of the two the request is. */
const VERBS = ['update', 'patch'];

const BINDING = { subresource: 'binding', namespace: undefined, name: undefined };

/** Deallocation removes device statuses, which needs no further permission. */
function changedDrivers({ allocation, devices = [] }: Status, { devices: before = [] }: Status): string[] {
  const of = (list: typeof devices, name: string) => list.filter(({ driver }) => driver === name);
  const drivers = new Set([...devices, ...(allocation ? before : [])].map(({ driver }) => driver));
  return [...drivers].filter((name) => !deepEqual(of(devices, name), of(before, name)));
}

/** Whether the user is a pod's service account, and the claim is allocated on exactly that pod's node. */
function isOnAllocatedNode({ username, extra }: Originator, { allocation }: Status): boolean {
  const values = extra?.['authentication.kubernetes.io/node-name'];
  const terms = [{ matchFields: [{ key: 'metadata.name', operator: 'In', values }] }];
  const isPod = username.startsWith('system:serviceaccount:') && values?.length === 1;
  return isPod && deepEqual(allocation?.nodeSelector?.nodeSelectorTerms, terms);
}

export const claimStatusPermissions = (authorizer: AdmissionAuthorizer): AdmissionPlugin => ({
  name: 'ClaimStatusPermissions',
  isFor: (originator) => originator.class === 'user',
  handles: ({ definition, subresource }) => definition.type === RESOURCE_CLAIMS && subresource === 'status',
  async check({ definition, object, oldObject, originator }) {
    const [status, before]: [Status, Status] = [object!['status'] ?? {}, oldObject?.['status'] ?? {}];
    const { group, version, plural: resource } = definition;
    const { username, uid, groups, extra } = originator;
    const { namespace, name } = object!.metadata;
    const errors: FieldError[] = [];
    const demand = async (
      fields: string,
      verbs: string[],
      asked: Pick<AccessQuestion, 'subresource' | 'namespace' | 'name'>,
    ) => {
      const question = { group, version, resource, ...asked, user: { name: username, uid, groups, extra } };
      for (const verb of verbs) if ((await authorizer.authorize({ ...question, verb })).allowed) return;
      const permission = `resource="${resource}/${asked.subresource}", verb="${verbs.join('" or "')}"`;
      const action = `${verbs.at(-VERBS.length)} resource "${resource}/${asked.subresource}"`;
      const denial = `${resource}.${group} is forbidden: User ${JSON.stringify(username)} cannot ${action}`;
      errors.push(forbidden('status', `changing ${fields} requires ${permission} permission: ${denial}`));
    };
    if (
      !deepEqual(status.allocation, before.allocation) ||
      !deepEqual(status.reservedFor ?? [], before.reservedFor ?? [])
    )
      await demand('status.allocation or status.reservedFor', VERBS, BINDING);
    const scopes = isOnAllocatedNode(originator, status) ? ['associated-node', 'arbitrary-node'] : ['arbitrary-node'];
    const verbs = scopes.flatMap((scope) => VERBS.map((verb) => `${scope}:${verb}`));
    for (const driver of changedDrivers(status, before))
      await demand(`status.devices of ${driver}`, verbs, { subresource: 'driver', namespace, name: driver });
    if (errors.length > 0) throw new InvalidError({ ...definition, name }, errors);
  },
});
