/** Removes from an object what only the hub has assigned, so that each member assigns its own. Pure. */
import { FEDERATED_LABEL, PERMITTED_CLUSTERS_ANNOTATION } from '../../../../schemas/federation/federated-namespace.js';
import { type Manifest, REMOVAL_ANNOTATION } from '../../../../schemas/federation/work.js';
import { CHARGES_ANNOTATIONS } from '../../../../schemas/kinds/quota/charges.js';
import { readManagedFields } from '../../../../schemas/meta/canonical.js';
import type { Job, Service } from '../../../../schemas/meta/object.js';
import type { StoredObject } from '../../../../schemas/meta/stored-object.js';
import { REVISION } from '../../../../actors/controllers/workloads/revision-annotations.js';

const HUB_LABELS = [FEDERATED_LABEL, 'controller-uid', 'batch.kubernetes.io/controller-uid'];
const HUB_ANNOTATIONS = [
  'kubectl.kubernetes.io/last-applied-configuration',
  'deprecated.daemonset.template.generation',
  ...CHARGES_ANNOTATIONS,
  PERMITTED_CLUSTERS_ANNOTATION,
  REVISION,
  // An object that was exported from a member may have it, and it would change the meaning of a tombstone.
  REMOVAL_ANNOTATION,
];

const without = <T extends object>(record: T | undefined, names: readonly string[]): T =>
  Object.fromEntries(Object.entries(record ?? {}).filter(([name]) => !names.includes(name))) as T;

const unlessEmpty = <T extends object>(name: string, record: T) =>
  Object.keys(record).length > 0 ? { [name]: record } : {};

export function memberManifestOf(type: string, stored: Pick<StoredObject, 'object' | 'bytes'>): Manifest {
  const { object } = stored;
  const { name, namespace, labels, annotations } = object.metadata;
  const isGeneratedKept = type === 'jobs.batch' && object['spec'].manualSelector === true;
  const metadata = {
    name,
    ...(namespace && { namespace }),
    ...unlessEmpty('labels', without(labels, isGeneratedKept ? [] : HUB_LABELS)),
    ...unlessEmpty('annotations', without(annotations, HUB_ANNOTATIONS)),
  };
  const manifest = { ...without(object, ['status']), metadata };
  switch (type) {
    case 'namespaces':
      return without(manifest, ['spec']);
    case 'services':
      return { ...manifest, spec: serviceSpecOf(object as Service, stored.bytes) };
    case 'jobs.batch':
      return { ...manifest, spec: jobSpecOf(object as Job) };
    case 'clusterroles.rbac.authorization.k8s.io':
      return without(manifest, object['aggregationRule'] ? ['rules'] : []);
    default:
      return manifest;
  }
}

/** The hub applies the TTL. A member that did could delete the Job before it has reported the result. */
function jobSpecOf({ spec }: Job): object {
  if (spec.manualSelector) return without(spec, ['ttlSecondsAfterFinished']);
  const { template } = spec;
  const metadata = { ...template.metadata, labels: without(template.metadata?.labels, HUB_LABELS) };
  return { ...without(spec, ['ttlSecondsAfterFinished', 'selector']), template: { ...template, metadata } };
}

interface FieldSet {
  readonly [field: string]: FieldSet | undefined;
}

/** Keeps node ports and IP families only if a user chose them, which is when a field manager owns them. */
function serviceSpecOf({ spec = {} }: Service, bytes: Uint8Array): object {
  const managers = JSON.parse(readManagedFields(bytes) || '[]') as readonly { fieldsV1?: FieldSet }[];
  const isOwned = (...path: readonly string[]) =>
    managers.some(({ fieldsV1 }) => path.reduce((set, field) => set?.[field], fieldsV1?.['f:spec']));
  const allocated = ['ipFamilies', 'ipFamilyPolicy', 'healthCheckNodePort'].filter((field) => !isOwned(`f:${field}`));
  const ports = spec.ports?.map((one) => {
    const key = `k:${JSON.stringify({ port: one.port, protocol: one.protocol })}`;
    return without(one, isOwned('f:ports', key, 'f:nodePort') ? [] : ['nodePort']);
  });
  const addresses = spec.clusterIP === 'None' ? ['clusterIPs'] : ['clusterIP', 'clusterIPs'];
  return { ...without(spec, [...allocated, ...addresses]), ...(ports && { ports }) };
}
