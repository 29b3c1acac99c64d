/** Determines which Events are about a workload. Its pods may be gone, so only their names show whose they were. */
import type { KubeObject } from '../../../schemas/meta/object.js';
import { WORKLOAD_RESOURCES } from '../rollouts/workload.js';

/** Hashes and random suffixes have no vowels. */
const HASH = '-[b-df-hj-np-tv-z\\d]{5,10}';
const RANDOM = '-[b-df-hj-np-tv-z\\d]{5}';
const INDEX = '-\\d+';
/** A CronJob appends the scheduled minute to its Job's name, and Run now appends `manual`. */
const RUN = '-(\\d{8,}|manual(-[a-z\\d]+)?)';

/** What a workload's controller appends to the workload's name, by the kind of object that it creates. */
function suffixesOf({ kind, spec }: KubeObject): Readonly<Record<string, string>> {
  switch (kind) {
    case 'Deployment':
      return { replicaset: HASH, pod: HASH + RANDOM };
    case 'StatefulSet':
      return { pod: INDEX };
    case 'CronJob':
      return { job: RUN, pod: `${RUN}(${INDEX})?${RANDOM}` };
    default:
      return { pod: spec.completionMode === 'Indexed' ? INDEX + RANDOM : RANDOM };
  }
}

const isWorkloadKind = (kind: string): boolean =>
  [...WORKLOAD_RESOURCES.keys(), 'ReplicaSet', 'Pod'].some((one) => one.toLowerCase() === kind);

/** `subject` is as kubectl prints it, such as `pod/web-0`. A Service or an autoscaler of the same name counts too. */
export function isAboutWorkload(subject: string, workload: KubeObject): boolean {
  const [kind = '', name = ''] = subject.split('/');
  const own = workload.metadata.name;
  if (name === own) return kind === workload.kind.toLowerCase() || !isWorkloadKind(kind);
  const suffixes = suffixesOf(workload);
  if (!name.startsWith(own) || !Object.hasOwn(suffixes, kind)) return false;
  return new RegExp(`^${suffixes[kind]}$`).test(name.slice(own.length));
}
