/** networking.k8s.io/v1 IPAddress, and Troupe's own NodePort, which reserves a port in the same way. */
import type { IIPAddress } from '../../api/networking-v1.js';
import type { FieldError } from '../../errors.js';
import { deepEqual } from '../../meta/deep-equal.js';
import { IMMUTABLE, invalid, pushInvalid, required } from '../../meta/field-errors.js';
import { validateObjectMeta } from '../../meta/metadata-validation.js';
import { dns1123Subdomain } from '../../meta/names.js';
import type { KubeObject } from '../../meta/object.js';
import { AGE_COLUMN, ageCell, column, defineKind, type KindDraft, NAME_COLUMN } from '../define-kind.js';
import { canonicalIp } from './ip-rules.js';
import { checkSegment } from '../reference-rules.js';

export type IpAddressObject = Omit<IIPAddress, 'metadata'> & KubeObject;

const PARENT = 'spec.parentRef';

function parentErrors({ spec }: IpAddressObject): FieldError[] {
  const parent = spec?.parentRef;
  if (!parent) return [required(PARENT)];
  const errors: FieldError[] = [];
  const { group, resource, name, namespace } = parent;
  if (group) pushInvalid(errors, `${PARENT}.group`, group, dns1123Subdomain(group));
  checkSegment(errors, `${PARENT}.resource`, resource);
  checkSegment(errors, `${PARENT}.name`, name);
  if (namespace) checkSegment(errors, `${PARENT}.namespace`, namespace);
  return errors;
}

function parentText({ spec }: IpAddressObject): string {
  const parent = spec?.parentRef;
  if (!parent) return '<none>';
  const resource = parent.group ? `${parent.resource}.${parent.group}` : parent.resource;
  return [resource?.toLowerCase(), parent.namespace, parent.name].filter(Boolean).join('/');
}

const shared = {
  version: 'v1',
  namespaced: false,
  schema: 'io.k8s.api.networking.v1.IPAddress',
  validateUpdate(next: IpAddressObject, previous: IpAddressObject) {
    const isSame = deepEqual(next.spec?.parentRef, previous.spec?.parentRef);
    return isSame ? [] : [invalid(PARENT, next.spec?.parentRef, IMMUTABLE)];
  },
  columns: [NAME_COLUMN, column('ParentRef', 'The object that the address belongs to.'), AGE_COLUMN],
  cells: (object: IpAddressObject, nowMs: number) => [object.metadata.name, parentText(object), ageCell(object, nowMs)],
} satisfies Partial<KindDraft>;

const ADDRESS_RULES = { namespaced: false, nameRule: canonicalIp };

export const ipAddress = defineKind<IpAddressObject>({
  ...shared,
  group: 'networking.k8s.io',
  kind: 'IPAddress',
  plural: 'ipaddresses',
  shortNames: ['ip'],
  validate: (object: IpAddressObject) => [
    ...validateObjectMeta(object.metadata, ADDRESS_RULES),
    ...parentErrors(object),
  ],
});

/**
 * Reserves one node port for a Service, and is named after the port number. Kubernetes uses a single bitmap instead,
 * which does not record a port's owner and prevents concurrent allocations. These objects are stored like any others,
 * but are not exposed through the API.
 */
export const nodePort = defineKind<IpAddressObject>({
  ...shared,
  group: 'troupe.dev',
  kind: 'NodePort',
  plural: 'nodeports',
  validate: parentErrors,
});
