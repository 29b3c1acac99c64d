/**
 * The invariants of a federation, checked at each commit of the hub and each change in a member. They are judged by the
 * stored objects and the members' pods alone, never by the state or the functions of the controller or the agent.
 */
import { CLUSTER_PROFILE_TYPE, memberOfNamespace } from '../../../schemas/federation/cluster-profile.js';
import { type Manifest, isOrphaningStop, type Work, WORK_TYPE } from '../../../schemas/federation/work.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { BAD_IMAGE, imageOf, isRunning } from './member-workloads.js';
import type { SimHub } from './sim-hub.js';
import type { SimMember } from './sim-member.js';

/** An annotation that differs for each object that a user creates, so that one deletion excuses no later one. */
export const INCARNATION = 'simulation/incarnation';

const idOf = ({ kind, metadata }: Manifest) => `${kind}/${metadata.name}#${metadata.annotations?.[INCARNATION]}`;

/** The rule of `kubectl rollout status`. */
export function isRolledOut({ metadata, spec, status = {} }: KubeObject): boolean {
  const { observedGeneration, replicas = 0, updatedReplicas = 0, availableReplicas = 0 } = status;
  const isCounted =
    updatedReplicas >= spec.replicas && replicas <= updatedReplicas && availableReplicas >= updatedReplicas;
  return observedGeneration === metadata.generation && isCounted;
}

export class FederationAudit {
  /**
   * An operator has let a restored hub overrule a member. What the hub has never known then takes capacity, and an old
   * tombstone or Work applies to a later object of the same name. Nothing may run twice even then.
   */
  isOverruled = false;
  /** The members that an operator has ever deselected, and the kinds that a change of the Placement recalls. */
  readonly mayLoseObjects = new Set<string>();
  /** The names of the StatefulSets and Jobs that a user has asked to run in each member. */
  readonly duplicated = new Set<string>();
  /** False if the story's namespace is an ordinary one, or one for sites. */
  isForMembers = true;
  readonly #members: SimMember[] = [];
  readonly #fenced = new Set<string>();
  readonly #deletedAtHub = new Set<string>();
  /** As `member/id`. */
  readonly #tombstones = new Set<string>();
  /** The member in which each Job was last started. */
  readonly #jobs = new Map<string, string>();

  constructor(private readonly hub: SimHub) {
    hub.onCommit.push((type, object, before) => {
      if (before && (!object || object.metadata.deletionTimestamp)) this.#deletedAtHub.add(idOf(before));
      if (!object || !this.isForMembers) return;
      if (type === WORK_TYPE) this.#checkWork(object as Work);
      // Admission rejects the pods, so a controller that tries to create them leaves only an Event.
      if (type === 'pods' || (type === 'events' && object['reason'] === 'FailedCreate'))
        this.#broken('the hub runs nothing of a federated namespace', object.metadata.name);
      if (type === CLUSTER_PROFILE_TYPE && object.metadata.annotations?.['troupe.dev/fenced'])
        this.#fenced.add(object.metadata.name);
      const isBroken = type === 'deployments.apps' && imageOf(object) === BAD_IMAGE && object['spec'].replicas > 0;
      if (isBroken && isRolledOut(object))
        this.#broken('a broken image is never reported as rolled out', JSON.stringify(object['status']));
    });
  }

  follow(member: SimMember): void {
    this.#members.push(member);
    member.onDelete = (object) => {
      const id = `${member.name}/${idOf(object)}`;
      const isSameName = (other: string) => other.split('#')[0] === id.split('#')[0];
      if (!this.#tombstones.has(id) && !(this.isOverruled && [...this.#tombstones].some(isSameName)))
        this.#broken('nothing is deleted without a tombstone', id);
    };
    member.workloads.onUnschedulable = ({ metadata }) => {
      if (!this.isOverruled) this.#broken('no capacity is sold twice', `${metadata.name} in ${member.name}`);
    };
    member.onChange.push((object, before) => {
      if (object?.kind === 'Job' && !before) this.#checkJob(member, object);
      if (object?.kind === 'Pod' && isRunning(object)) this.#checkPod(member, object);
    });
  }

  #checkWork({ metadata, spec }: Work): void {
    if (spec.tombstone !== 'Delete' && !isOrphaningStop(spec)) return;
    const [member, manifest] = [memberOfNamespace(metadata.namespace)!, spec.workload.manifests[0]!];
    this.#tombstones.add(`${member}/${idOf(manifest)}`);
    const mayLose = this.mayLoseObjects.has(member) || this.mayLoseObjects.has(manifest.kind);
    if (!this.#deletedAtHub.has(idOf(manifest)) && !mayLose && !this.#fenced.has(member))
      this.#broken("a tombstone follows only from a user's decision", `${idOf(manifest)} in ${member}`);
  }

  #checkJob({ name }: SimMember, job: KubeObject): void {
    const id = this.duplicated.has(job.metadata.name) ? `${name}/${idOf(job)}` : idOf(job);
    const earlier = this.#jobs.get(id);
    if (earlier && !this.isOverruled && !this.#fenced.has(earlier) && !this.#fenced.has(name))
      this.#broken('no Job starts again without a fence', `${idOf(job)} in ${earlier}, then in ${name}`);
    if (!earlier || !this.#fenced.has(name)) this.#jobs.set(id, name);
  }

  #checkPod(member: SimMember, { metadata }: KubeObject): void {
    const { kind, name } = metadata.ownerReferences![0]!;
    if ((kind !== 'Job' && kind !== 'StatefulSet') || this.#fenced.has(member.name)) return;
    const other = this.#members.find((one) => one !== member && !this.#fenced.has(one.name) && one.running(name) > 0);
    if (other && !this.duplicated.has(name))
      this.#broken(
        'no Job or StatefulSet runs in two members without a fence',
        `${name} in ${member.name} and ${other.name}`,
      );
  }

  #broken(invariant: string, detail: string): void {
    this.hub.world.broken(invariant, detail);
  }
}
