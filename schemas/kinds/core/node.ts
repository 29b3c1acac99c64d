/** v1 Node. */
import type { FieldError } from '../../errors.js';
import { deepEqual } from '../../meta/deep-equal.js';
import { duplicate, forbidden, invalid } from '../../meta/field-errors.js';
import { conditionOf } from '../../meta/conditions.js';
import { validateObjectMeta } from '../../meta/metadata-validation.js';
import { dns1123Subdomain } from '../../meta/names.js';
import type { Node } from '../../meta/object.js';
import { compareQuantities, isQuantity } from '../../meta/quantity.js';
import { AGE_COLUMN, ageCell, column, defineKind, NAME_COLUMN, STATUS_VERBS, wideColumn } from '../define-kind.js';
import { familyOf, looseCidr, cidrWarnings } from '../networking/ip-rules.js';
import type { Cell } from '../kind.js';
import { ratcheted } from '../ratcheting.js';
import { validateTaints } from './taint-rules.js';

const RULES = { namespaced: false, nameRule: dns1123Subdomain };
const ROLE_PREFIX = 'node-role.kubernetes.io/';
const ROLE_LABEL = 'kubernetes.io/role';

function applyDefaults(node: Node): void {
  node.spec ??= {};
  const { podCIDR, podCIDRs } = node.spec;
  const first = podCIDRs?.[0];
  if (podCIDR && first !== podCIDR) node.spec = { ...node.spec, podCIDRs: [podCIDR] };
  else if (first && !podCIDR) node.spec = { ...node.spec, podCIDR: first };
  if (node.status?.capacity && !node.status.allocatable) {
    node.status = { ...node.status, allocatable: node.status.capacity };
  }
}

function validatePodCidrs(errors: FieldError[], podCIDRs: readonly string[]): void {
  for (const [index, cidr] of podCIDRs.entries()) {
    for (const reason of looseCidr(cidr)) errors.push(ratcheted(invalid(`spec.podCIDRs[${index}]`, cidr, reason)));
  }
  const families = new Set(podCIDRs.map(familyOf));
  if (podCIDRs.length > 2 || (podCIDRs.length === 2 && families.size !== 2)) {
    errors.push(invalid('spec.podCIDRs', podCIDRs, 'may specify no more than one CIDR for each IP family'));
  }
}

function validateResources(errors: FieldError[], list: object | undefined, path: string): void {
  for (const [name, quantity] of Object.entries(list ?? {}) as [string, string][]) {
    if (isQuantity(quantity) && compareQuantities(quantity, '0') < 0) {
      errors.push(invalid(`${path}.${name}`, quantity, 'must be greater than or equal to 0'));
    }
  }
}

function validate({ metadata, spec, status }: Node): FieldError[] {
  const errors = validateObjectMeta(metadata, RULES);
  if (spec?.taints) validateTaints(errors, spec.taints, 'metadata.taints');
  if (spec?.podCIDRs) validatePodCidrs(errors, spec.podCIDRs);
  validateResources(errors, status?.capacity, 'status.capacity');
  validateResources(errors, status?.allocatable, 'status.allocatable');
  validateFeatures(errors, status?.declaredFeatures ?? []);
  return errors;
}

const FEATURE = /^[A-Z][a-zA-Z0-9]*(\/[a-zA-Z][a-zA-Z0-9]*)*$/;

function validateFeatures(errors: FieldError[], features: readonly string[]): void {
  const [path, max] = ['status.declaredFeatures', 253];
  features.forEach((feature, i) => {
    const name = `invalid feature name ${JSON.stringify(feature)}: must`;
    const form =
      "start with an UpperCamelCase segment, with subsequent segments separated by '/' (e.g., MyFeature or MyFeature/mySubFeature), and contain only alphanumeric characters and slashes";
    if (feature.length > max)
      errors.push(invalid(`${path}[${i}]`, feature, `${name} be no more than ${max} characters`));
    else if (!FEATURE.test(feature)) errors.push(invalid(`${path}[${i}]`, feature, `${name} ${form}`));
    const next = features[i + 1];
    if (next === undefined || next > feature) return;
    const at = `${path}[${i + 1}]`;
    errors.push(next === feature ? duplicate(at, next) : invalid(at, next, 'list must be sorted alphabetically'));
  });
}

const PROTECTED =
  'node updates may only change labels, taints, or capacity (or configSource, if the DynamicKubeletConfig feature gate is enabled)';

function validateUpdate(next: Node, previous: Node): FieldError[] {
  const errors: FieldError[] = [];
  const old = previous.spec ?? {};
  const { podCIDRs, providerID, externalID } = next.spec ?? {};
  if ((old.podCIDRs?.length ?? 0) > 0 && !deepEqual(podCIDRs ?? [], old.podCIDRs)) {
    errors.push(forbidden('spec.podCIDRs', 'node updates may not change podCIDR except from "" to valid'));
  }
  if (old.providerID && providerID !== old.providerID) {
    errors.push(invalid('spec.providerID', null, `field cannot be ${providerID ? 'modified' : 'cleared'} once set`));
  }
  if ((externalID ?? '') !== (old.externalID ?? '')) errors.push(forbidden('[]', PROTECTED));
  return errors;
}

function statusOf({ status, spec }: Node): string {
  const ready = conditionOf(status?.conditions, 'Ready');
  const text = ready ? (ready.status === 'True' ? 'Ready' : 'NotReady') : 'Unknown';
  return spec?.unschedulable ? `${text},SchedulingDisabled` : text;
}

/** Sorted, without duplicates. */
function rolesOf({ metadata: { labels = {} } }: Node): string {
  const roles = new Set<string>();
  for (const [key, value] of Object.entries(labels)) {
    if (key.startsWith(ROLE_PREFIX) && key.length > ROLE_PREFIX.length) roles.add(key.slice(ROLE_PREFIX.length));
    else if (key === ROLE_LABEL && value !== '') roles.add(value);
  }
  return [...roles].sort().join(',') || '<none>';
}

function cells(node: Node, nowMs: number): Cell[] {
  const { nodeInfo, addresses = [] } = node.status ?? {};
  const addressOf = (type: string) => addresses.find((address) => address.type === type)?.address || '<none>';
  return [
    node.metadata.name,
    statusOf(node),
    rolesOf(node),
    ageCell(node, nowMs),
    nodeInfo?.kubeletVersion ?? '',
    addressOf('InternalIP'),
    addressOf('ExternalIP'),
    nodeInfo?.osImage || '<unknown>',
    nodeInfo?.kernelVersion || '<unknown>',
    nodeInfo?.containerRuntimeVersion || '<unknown>',
  ];
}

/** The feature is removed. Only a node that already has the field may keep it. */
function dropConfigSource(next: Node, previous?: Node): void {
  if (!next.spec?.configSource || previous?.spec?.configSource) return;
  const { configSource: _, ...spec } = next.spec;
  next.spec = spec;
}

function prepareForUpdate(next: Node, previous: Node): void {
  dropConfigSource(next, previous);
  if (previous.status === undefined) delete next.status;
  else next.status = previous.status;
}

function warningsOf({ spec }: Node): string[] {
  return [
    ...(spec?.configSource ? ['spec.configSource: the feature is removed'] : []),
    ...(spec?.externalID ? ['spec.externalID: this field is deprecated, and is unused by Kubernetes'] : []),
    ...(spec?.podCIDRs ?? []).flatMap((cidr, i) => cidrWarnings(`spec.podCIDRs[${i}]`, cidr)),
  ];
}

export const node = defineKind<Node>({
  group: '',
  version: 'v1',
  kind: 'Node',
  plural: 'nodes',
  shortNames: ['no'],
  namespaced: false,
  schema: 'io.k8s.api.core.v1.Node',
  subresources: [
    { name: 'proxy', kind: 'NodeProxyOptions', verbs: ['create', 'delete', 'get', 'patch', 'update'] },
    { name: 'status', kind: 'Node', verbs: STATUS_VERBS },
  ],
  selectableFields: { 'spec.unschedulable': (object: Node) => String(object.spec?.unschedulable ?? false) },
  applyDefaults,
  prepareForCreate: (object: Node) => dropConfigSource(object),
  prepareForUpdate,
  prepareForStatusUpdate: (next: Node, previous: Node) => {
    next.spec = previous.spec;
    if (!next.status?.config || previous.status?.config) return;
    const { config: _, ...status } = next.status;
    next.status = status;
  },
  validate,
  validateUpdate,
  warningsOf,
  columns: [
    NAME_COLUMN,
    column('Status', 'The status of the node'),
    column('Roles', 'The roles of the node'),
    AGE_COLUMN,
    column('Version', 'Version of the node agent.'),
    wideColumn('Internal-IP', 'The first internal address of the node.'),
    wideColumn('External-IP', 'The first external address of the node.'),
    wideColumn('OS-Image', 'The operating system as the node reports it.'),
    wideColumn('Kernel-Version', 'The kernel as the node reports it.'),
    wideColumn('Container-Runtime', 'The container runtime and its version.'),
  ],
  cells,
});
