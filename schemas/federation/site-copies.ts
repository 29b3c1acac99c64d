/** In a namespace for sites, which objects are copied for each site, and how the copies are named. */
import { createHash } from 'node:crypto';
import type { Labels } from '../meta/label-selector.js';
import { controllerOf, type KubeObject } from '../meta/object.js';
import { SITE_LABEL } from '../sites/site.js';
import { HUB_ONLY_ANNOTATION } from './federated-namespace.js';

/** On a copy, the name of its original. */
export const COPY_OF_ANNOTATION = 'troupe.dev/copy-of';

export const CLAIM_TYPE = 'persistentvolumeclaims';
/** Only the sites to which an override applies get copies of these. The others use the original. */
export const CONFIG_TYPES: readonly string[] = ['configmaps', 'secrets'];
export const COPIED_WORKLOAD_TYPES: readonly string[] = [
  'deployments.apps',
  'statefulsets.apps',
  'daemonsets.apps',
  'replicasets.apps',
  'replicationcontrollers',
  'jobs.batch',
  'cronjobs.batch',
];
export const COPIED_TYPES: readonly string[] = [
  ...COPIED_WORKLOAD_TYPES,
  ...CONFIG_TYPES,
  CLAIM_TYPE,
  'horizontalpodautoscalers.autoscaling',
];

/** A Deployment can run by itself only if its ReplicaSets have the label too, which they get from its template. */
function belongsToSite(type: string, { metadata, spec }: KubeObject): boolean {
  if (metadata.labels?.[SITE_LABEL] === undefined) return false;
  return type !== 'deployments.apps' || spec.template.metadata?.labels?.[SITE_LABEL] !== undefined;
}

/** Whether the object is only a template, which its usual controller must leave alone. `type` is a copied type. */
export function runsAsCopies(type: string, object: KubeObject): boolean {
  const { annotations } = object.metadata;
  if (belongsToSite(type, object) || annotations?.[HUB_ONLY_ANNOTATION] === 'true') return false;
  const owner = controllerOf(object)?.kind;
  if (type === CLAIM_TYPE) return owner !== 'Pod' && owner !== 'StatefulSet';
  return owner !== 'CronJob' || annotations?.['cronjob.kubernetes.io/instantiate'] === 'manual';
}

/** The limit of CronJobs, and in effect of StatefulSets. */
const NAME_LENGTH_MAX = 52;
const HASH_LENGTH = 10;

/** `NAME--SITE`. A hash replaces the site if that is too long, or has a dot, which a StatefulSet's name may not. */
export function copyNameOf(name: string, site: string): string {
  const plain = `${name}--${site}`;
  if (plain.length <= NAME_LENGTH_MAX && !site.includes('.') && !site.includes('--')) return plain;
  const start = name.slice(0, NAME_LENGTH_MAX - HASH_LENGTH - 2).replace(/(?<![.-])[.-]+$/, '');
  return `${start}--${createHash('sha256').update(`${name}/${site}`).digest('hex').slice(0, HASH_LENGTH)}`;
}

/** Returns `db-0` for the pod `db--SITE-0` of a StatefulSet's copy, and any other name as it is. */
export const hostnameOfCopiedPod = (pod: string): string => pod.replace(/^(.+)--.+(-\d+)$/, '$1$2');

const POD_NAME_LABEL = 'statefulset.kubernetes.io/pod-name';

/** For the pod `db--SITE-0` of a StatefulSet's copy, returns its labels with the name `db-0`. Otherwise undefined. */
export function originalPodLabelsOf(labels: Labels | undefined): Labels | undefined {
  const [pod, site] = [labels?.[POD_NAME_LABEL], labels?.[SITE_LABEL]];
  if (pod === undefined || site === undefined) return undefined;
  const original = hostnameOfCopiedPod(pod);
  const dash = original.lastIndexOf('-');
  const isCopy = pod === copyNameOf(original.slice(0, dash), site) + original.slice(dash);
  return isCopy ? { ...labels, [POD_NAME_LABEL]: original } : undefined;
}
