/** Locates the pod template in each workload kind. */
import type { KubeObject, PodTemplateSpec } from '../../schemas/meta/object.js';

type Find = (object: KubeObject) => PodTemplateSpec | undefined;

const inSpec: Find = ({ spec }) => spec?.template;

const TEMPLATES: Readonly<Record<string, Find>> = {
  'cronjobs.batch': ({ spec }) => spec?.jobTemplate?.spec?.template,
  'daemonsets.apps': inSpec,
  'deployments.apps': inSpec,
  'jobs.batch': inSpec,
  podtemplates: (object) => object['template'],
  'replicasets.apps': inSpec,
  replicationcontrollers: inSpec,
  'statefulsets.apps': inSpec,
};

export const hasTemplate = (type: string): boolean => Object.hasOwn(TEMPLATES, type);
export const templateIn = (type: string, object: KubeObject): PodTemplateSpec | undefined => TEMPLATES[type]?.(object);

type Images = readonly { readonly name: string; readonly image?: string }[];

const imagesDiffer = (now: Images = [], before: Images = []): boolean =>
  now.length !== before.length || now.some(({ image }, i) => image !== before[i]?.image);

/**
 * Whether a pod update needs a new check because it changes images or adds containers. No other relevant field is
 * mutable.
 */
export function isSignificantPodUpdate(now: KubeObject, before: KubeObject): boolean {
  const [next, last] = [now['spec'], before['spec']];
  if (imagesDiffer(next.containers, last.containers) || imagesDiffer(next.initContainers, last.initContainers))
    return true;
  const known = new Map((last.ephemeralContainers as Images | undefined)?.map(({ name, image }) => [name, image]));
  const ephemeral: Images = next.ephemeralContainers ?? [];
  return ephemeral.some(({ name, image }) => !known.has(name) || known.get(name) !== image);
}
