/** Reads the kinds that run pods in one way. */
import { selectorText } from '../../../schemas/meta/label-selector.js';
import type { KubeObject, PodTemplateSpec } from '../../../schemas/meta/object.js';
import { FIELD_MANAGER } from '../../actions/target.js';
import { type Resource, resourcePath, resources, typeOf } from '../../data/resource.js';
import type { ObjectRef } from '../../shell/details.js';

export const WORKLOAD_RESOURCES: ReadonlyMap<string, Resource> = new Map([
  ['Deployment', resources.deployments],
  ['StatefulSet', resources.statefulSets],
  ['DaemonSet', resources.daemonSets],
  ['CronJob', resources.cronJobs],
  ['Job', resources.jobs],
]);

export const resourceOf = ({ kind }: KubeObject): Resource => WORKLOAD_RESOURCES.get(kind)!;

/** `Deployment/web` */
export const workloadId = ({ kind, metadata }: KubeObject): string => `${kind}/${metadata.name}`;

/** `deployment/web` */
export const kubectlName = ({ kind, metadata }: KubeObject): string => `${kind.toLowerCase()}/${metadata.name}`;

export function workloadRef(workload: KubeObject): ObjectRef {
  return {
    resource: typeOf(resourceOf(workload)),
    namespace: workload.metadata.namespace,
    name: workload.metadata.name,
  };
}

export const patchPath = (workload: KubeObject): string =>
  `${resourcePath(resourceOf(workload), workload.metadata.namespace, workload.metadata.name)}?fieldManager=${FIELD_MANAGER}`;

export const podTemplateOf = ({ spec }: KubeObject): PodTemplateSpec =>
  spec?.jobTemplate?.spec?.template ?? spec?.template ?? {};

/** Empty for a CronJob, which has no selector. */
export const podSelectorOf = ({ spec }: KubeObject): string => selectorText(spec?.selector);

export const imagesOf = ({ spec }: PodTemplateSpec): string[] =>
  (spec?.containers ?? []).map(({ image = '' }) => image);

/** `registry.example/team/web:1.2` becomes `web:1.2`. */
export const shortImage = (image: string): string => image.replace(/^.*\//, '').replace(/(@sha256:.{8}).*/, '$1');

/** Drops the template hash from the name of a Deployment's pod. */
export const shortPodName = (pod: string): string => pod.replace(/-[b-df-hj-np-tv-xz24-9]{6,10}(?=-[a-z\d]{5}$)/, '');
