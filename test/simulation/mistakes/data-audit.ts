/** Checks at each change that only an explicit request deletes data. It judges by the stored objects alone. */
import { removalOf, type Work, WORK_TYPE } from '../../../schemas/federation/work.js';
import { controllerOf, type KubeObject, type Pod } from '../../../schemas/meta/object.js';
import type { FederationStory } from '../federation/federation-story.js';
import { NAMESPACE } from '../federation/sim-member.js';
import { APP } from './applications.js';

const claimOf = (pod: KubeObject) => (pod as Pod).spec.volumes?.[0]?.persistentVolumeClaim?.claimName;

export class DataAudit {
  /** The objects with data that must stay, as `location/uid`. */
  readonly #kept = new Set<string>();
  /** Those that the hub may not delete even on request. */
  readonly #released = new Set<string>();
  readonly #finishedJobs = new Set<string>();
  /** By site, the claim that the Deployment's pods mount. */
  readonly #mounted = new Map<string, string | undefined>();

  constructor(private readonly story: FederationStory) {
    for (const member of story.members)
      member.onChange.push((object, before) => {
        const { kind, metadata } = (object ?? before)!;
        const isData =
          kind === 'ConfigMap' ? before || !metadata.labels : ['PersistentVolumeClaim', 'Pool'].includes(kind);
        if (isData && metadata.namespace === NAMESPACE) this.#checkData(member.name, object, before);
      });
    story.hub.onCommit.push((type, object) => {
      if (type === WORK_TYPE && object) this.#checkTombstone(object as Work);
    });
    if (story.members.length > 0) return;
    story.hub.onCommit.push((type, object, before) => {
      if (type === 'persistentvolumeclaims' || type === 'persistentvolumes')
        this.#checkData('the cluster', object, before);
      if (type === 'persistentvolumeclaims' && object) this.#checkCopy(object, before);
      if (type === 'jobs.batch' && object) this.#checkJob(object, before);
      if (type === 'pods' && object) this.#checkMount(object);
    });
  }

  /** Call before the operator deletes the application on purpose. */
  consent(): void {
    this.#kept.clear();
    this.#finishedJobs.clear();
  }

  /** Call when the operator releases what these members have. */
  release(members: readonly string[]): void {
    for (const id of this.#kept) if (members.includes(id.split('/')[0]!)) this.#released.add(id);
  }

  /** Call when the operator takes back the deletion of these claims. */
  keep(objects: readonly KubeObject[]): void {
    for (const { metadata } of objects) this.#kept.add(`the cluster/${metadata.uid}`);
  }

  #checkData(location: string, object: KubeObject | undefined, before: KubeObject | undefined): void {
    const { kind, metadata } = (object ?? before)!;
    const id = `${location}/${metadata.uid}`;
    if (!before) this.#kept.add(id);
    else if ((!object || metadata.deletionTimestamp) && (this.#kept.has(id) || this.#released.has(id)))
      this.story.world.broken('only an explicit request deletes data', `${kind} ${metadata.name} in ${location}`);
  }

  /** An earlier agent ignores `Stop`, and the application's StatefulSet has `whenDeleted: Delete`. */
  #checkTombstone({ metadata, spec }: Work): void {
    if (spec.tombstone === 'Delete' && removalOf(spec.workload.manifests[0]!) === 'Stop')
      this.story.world.broken('an earlier agent deletes no data either', metadata.name);
  }

  #checkCopy({ metadata }: KubeObject, before: KubeObject | undefined): void {
    if (!metadata.deletionTimestamp || before?.metadata.deletionTimestamp || !metadata.name.startsWith(`${APP}--`))
      return;
    if (this.story.hub.all('pods').some((pod) => claimOf(pod) === metadata.name))
      this.story.world.broken('a claim outlasts the pods that use its copies', metadata.name);
  }

  #checkJob({ metadata: { name }, status }: KubeObject, before: KubeObject | undefined): void {
    if (!before && this.#finishedJobs.has(name)) this.story.world.broken('a finished Job does not run again', name);
    if (status?.completionTime && !before?.['status']?.completionTime) this.#finishedJobs.add(name);
  }

  #checkMount(pod: KubeObject): void {
    if (controllerOf(pod)?.kind !== 'ReplicaSet') return;
    const site = pod.metadata.labels?.['troupe.dev/site'] ?? '';
    if ((this.#mounted.get(site) ?? claimOf(pod)) !== claimOf(pod))
      this.story.world.broken('a workload keeps its volume', `${pod.metadata.name} mounts ${claimOf(pod)}`);
    this.#mounted.set(site, claimOf(pod));
  }
}
