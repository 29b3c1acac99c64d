/** The invariants of a federation, checked at each commit of the hub and each change in a member. */
import { CLUSTER_PROFILE_TYPE, memberOfNamespace } from '../../../schemas/federation/cluster-profile.js';
import { type Work, WORK_TYPE } from '../../../schemas/federation/work.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { BAD_IMAGE, imageOf, isRunning } from './member-workloads.js';
import type { SimHub } from './sim-hub.js';
import type { SimMember } from './sim-member.js';

/** The rule of `kubectl rollout status`. */
export function isRolledOut({ metadata, spec, status = {} }: KubeObject): boolean {
  const { observedGeneration, replicas = 0, updatedReplicas = 0, availableReplicas = 0 } = status;
  const isCounted =
    updatedReplicas >= spec.replicas && replicas <= updatedReplicas && availableReplicas >= updatedReplicas;
  return observedGeneration === metadata.generation && isCounted;
}

export class FederationAudit {
  /** An operator has let a restored hub overrule a member, which is as much their decision as a fence. */
  isOverruled = false;
  /** The members that an operator has ever deselected, or whose share may shrink to nothing under an autoscaler. */
  readonly mayLoseObjects = new Set<string>();
  /** How often each Job has been started, by name. */
  readonly jobStarts = new Map<string, number>();
  readonly #members: SimMember[] = [];
  readonly #fenced = new Set<string>();
  /** As `Kind/name`. */
  readonly #deletedAtHub = new Set<string>();
  /** As `member/Kind/name`. */
  readonly #tombstones = new Set<string>();

  constructor(private readonly hub: SimHub) {
    hub.onCommit.push((type, object, before) => {
      if (before && (!object || object.metadata.deletionTimestamp))
        this.#deletedAtHub.add(`${before.kind}/${before.metadata.name}`);
      if (!object) return;
      if (type === WORK_TYPE) this.#checkWork(object as Work);
      if (type === 'pods') this.#broken('the hub runs nothing of a federated namespace', object.metadata.name);
      if (type === CLUSTER_PROFILE_TYPE && object.metadata.annotations?.['troupe.dev/fenced'])
        this.#fenced.add(object.metadata.name);
      if (
        type === 'deployments.apps' &&
        imageOf(object) === BAD_IMAGE &&
        object['spec'].replicas > 0 &&
        isRolledOut(object)
      )
        this.#broken('a broken image is never reported as rolled out', JSON.stringify(object['status']));
    });
  }

  follow(member: SimMember): void {
    this.#members.push(member);
    member.onDelete = (kind, name) => {
      const id = `${member.name}/${kind}/${name}`;
      if (!this.#tombstones.has(id)) this.#broken('nothing is deleted without a tombstone', id);
    };
    member.workloads.onUnschedulable = ({ metadata }) => {
      if (!this.isOverruled) this.#broken('no capacity is sold twice', `${metadata.name} in ${member.name}`);
    };
    member.onChange.push((object, before) => {
      if (object?.kind === 'Job' && !before)
        this.jobStarts.set(object.metadata.name, (this.jobStarts.get(object.metadata.name) ?? 0) + 1);
      if (object?.kind === 'Pod' && isRunning(object)) this.#checkPod(member, object);
    });
  }

  #checkWork({ metadata, spec }: Work): void {
    if (spec.tombstone !== 'Delete') return;
    const [
      member,
      {
        kind,
        metadata: { name },
      },
    ] = [memberOfNamespace(metadata.namespace)!, spec.workload.manifests[0]!];
    this.#tombstones.add(`${member}/${kind}/${name}`);
    if (!this.#deletedAtHub.has(`${kind}/${name}`) && !this.mayLoseObjects.has(member) && !this.#fenced.has(member))
      this.#broken("a tombstone follows only from a user's decision", `${kind} ${name} in ${member}`);
  }

  #checkPod(member: SimMember, { metadata }: KubeObject): void {
    const { kind, name } = metadata.ownerReferences![0]!;
    if (kind === 'Deployment' || this.isOverruled || this.#fenced.has(member.name)) return;
    const other = this.#members.find((one) => one !== member && !this.#fenced.has(one.name) && one.running(name) > 0);
    if (other)
      this.#broken(
        'no Job or StatefulSet runs in two members without a fence',
        `${name} in ${member.name} and ${other.name}`,
      );
  }

  #broken(invariant: string, detail: string): void {
    this.hub.world.broken(invariant, detail);
  }
}
