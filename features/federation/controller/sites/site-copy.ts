/** Turns an object, as it is rendered for one site, into that site's copy. Pure. */
import { CLAIM_TYPE, COPY_OF_ANNOTATION, copyNameOf } from '../../../../schemas/federation/site-copies.js';
import type { Manifest } from '../../../../schemas/federation/work.js';
import { CHARGES_ANNOTATIONS } from '../../../../schemas/kinds/quota/charges.js';
import { UNDELETE } from '../../../../schemas/messages/deleted-volumes.js';
import { cloneJson } from '../../../../schemas/meta/clone.js';
import type { KubeObject, ObjectMeta, PodSpec } from '../../../../schemas/meta/object.js';
import { SITE_LABEL } from '../../../../schemas/sites/site.js';
import { AUTOSCALER_TYPE } from '../hub-views.js';
import { isMark } from './config-marks.js';

/** The name of the ConfigMap, Secret or claim that the site's pods use in place of this one. */
export type NameInSite = (type: string, name: string) => string;

/** These name the original, or would make `kubectl apply --prune` delete the copy. */
const ORIGINAL_LABELS = ['job-name', 'batch.kubernetes.io/job-name', 'applyset.kubernetes.io/part-of'];

export function podSpecOf(manifest: Manifest): PodSpec | undefined {
  const { spec } = manifest as KubeObject;
  return (spec?.jobTemplate?.spec ?? spec)?.template?.spec;
}

/** Why a rendered object cannot be copied for the site, if so. */
export function findCopyError(original: KubeObject, manifest: Manifest, site: string): string | undefined {
  // An override could otherwise turn a Secret into a request for a service account's token.
  if (manifest['type'] !== original['type']) return 'an override may not change the type';
  const { nodeName, nodeSelector: { [SITE_LABEL]: selected = site } = {} } = podSpecOf(manifest) ?? {};
  if (selected !== site) return `an override sets the node selector to the site ${selected}`;
  const isPinned = nodeName && nodeName === podSpecOf(original)?.nodeName;
  return isPinned && !podSpecOf(original)?.nodeSelector?.[SITE_LABEL]
    ? `the pods of all sites would run on the node ${nodeName}: remove nodeName, or set it in an override`
    : undefined;
}

function label(holder: { metadata?: Partial<ObjectMeta> }, site: string): void {
  const kept = Object.entries(holder.metadata?.labels ?? {}).filter(([name]) => !ORIGINAL_LABELS.includes(name));
  holder.metadata = { ...holder.metadata, labels: { ...Object.fromEntries(kept), [SITE_LABEL]: site } };
}

function renameReferences(spec: PodSpec, nameInSite: NameInSite): void {
  const rename = <F extends string>(type: string, holder: { [_ in F]?: string } | undefined, field: F) => {
    const name = holder?.[field];
    if (name) holder![field] = nameInSite(type, name);
  };
  for (const { env = [], envFrom = [] } of [...spec.containers, ...(spec.initContainers ?? [])]) {
    for (const { configMapRef, secretRef } of envFrom) {
      rename('configmaps', configMapRef, 'name');
      rename('secrets', secretRef, 'name');
    }
    for (const { valueFrom } of env) {
      rename('configmaps', valueFrom?.configMapKeyRef, 'name');
      rename('secrets', valueFrom?.secretKeyRef, 'name');
    }
  }
  for (const volume of spec.volumes ?? []) {
    rename('configmaps', volume.configMap, 'name');
    rename('secrets', volume.secret, 'secretName');
    rename('secrets', volume.csi?.nodePublishSecretRef, 'name');
    rename(CLAIM_TYPE, volume.persistentVolumeClaim, 'claimName');
    for (const { configMap, secret } of volume.projected?.sources ?? []) {
      rename('configmaps', configMap, 'name');
      rename('secrets', secret, 'name');
    }
  }
  for (const secret of spec.imagePullSecrets ?? []) rename('secrets', secret, 'name');
}

/** The site is added to the selector, so that the copies do not compete for each other's pods. */
function pinWorkload(type: string, copy: KubeObject, site: string, nameInSite: NameInSite): void {
  if (type === 'cronjobs.batch') label(copy['spec'].jobTemplate, site);
  const spec = copy['spec'].jobTemplate?.spec ?? copy['spec'];
  const own = { [SITE_LABEL]: site };
  if (type === 'replicationcontrollers') spec.selector = { ...spec.selector, ...own };
  else if (spec.selector) spec.selector.matchLabels = { ...spec.selector.matchLabels, ...own };
  label(spec.template, site);
  spec.template.spec.nodeSelector = { ...spec.template.spec.nodeSelector, ...own };
  renameReferences(spec.template.spec, nameInSite);
}

/** Throws a TypeError if an override has removed a required part of the object. */
export function siteCopyOf(type: string, manifest: Manifest, site: string, nameInSite: NameInSite): KubeObject {
  const copy = cloneJson(manifest) as KubeObject;
  const { name, annotations } = copy.metadata;
  label(copy, site);
  copy.metadata.name = copyNameOf(name, site);
  const unmarked = Object.entries(annotations ?? {}).filter(([annotation]) => !isMark(annotation));
  copy.metadata.annotations = { ...Object.fromEntries(unmarked), [COPY_OF_ANNOTATION]: name };
  if (type === AUTOSCALER_TYPE) copy['spec'].scaleTargetRef.name = copyNameOf(copy['spec'].scaleTargetRef.name, site);
  else if (copy['spec'] && type !== CLAIM_TYPE) pinWorkload(type, copy, site, nameInSite);
  return copy;
}

/** Annotations that the cluster's own controllers and plugins put on a copy. */
const isAssigned = (annotation: string): boolean =>
  CHARGES_ANNOTATIONS.includes(annotation) ||
  annotation === UNDELETE ||
  /^(deprecated\.daemonset\.|(deployment|pv|volume|volume\.beta)\.kubernetes\.io\/)/.test(annotation);

/** The existing copy with the wanted contents. A claim keeps its volume, and a Job the pods with which it started. */
export function updatedCopyOf(type: string, existing: KubeObject, wanted: KubeObject): KubeObject {
  const { labels, annotations, ownerReferences } = wanted.metadata;
  const assigned = Object.entries(existing.metadata.annotations ?? {}).filter(([name]) => isAssigned(name));
  const metadata = {
    ...existing.metadata,
    labels,
    annotations: { ...annotations, ...Object.fromEntries(assigned) },
    ownerReferences,
  };
  const { spec } = existing;
  if (type === CLAIM_TYPE) return { ...wanted, metadata, spec: { ...spec, resources: wanted['spec'].resources } };
  if (type !== 'jobs.batch') return { ...wanted, metadata };
  return { ...wanted, metadata, spec: { ...wanted['spec'], selector: spec.selector, template: spec.template } };
}
