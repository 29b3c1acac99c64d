/**
 * Keeps a ReplicaSet at the hub for each revision of a Deployment. They have no pods. `kubectl rollout history` and
 * `undo` read them, and Helm 3 waits for the newest one.
 */
import type { ResourceClient } from '../../../../runtime/writes/resource-client.js';
import { podTemplateHash } from '../../../../schemas/kinds/apps/pod-template-hash.js';
import { replicaSet } from '../../../../schemas/kinds/apps/replica-set.js';
import { type Deployment, keyOfObject, type ReplicaSet } from '../../../../schemas/meta/object.js';
import { newReplicaSet, sameTemplate } from '../../../../actors/controllers/workloads/new-replica-set.js';
import {
  newestAnnotations,
  REVISION,
  revisionOf,
} from '../../../../actors/controllers/workloads/revision-annotations.js';
import { replicasOf } from '../../../../actors/controllers/workloads/rollout-math.js';
import { unlessGone } from '../../../../actors/controllers/write-errors.js';
import type { Counts } from './replica-counts.js';
import { writeStatus } from './write-status.js';

export class RevisionSets {
  readonly #current: ReplicaSet | undefined;
  /** Newest first. */
  readonly #old: readonly ReplicaSet[];
  readonly #revision: bigint;

  constructor(
    private readonly deployment: Deployment,
    owned: readonly ReplicaSet[],
  ) {
    this.#current = owned.find(({ spec }) => sameTemplate(spec.template, deployment.spec?.template));
    this.#old = owned.filter((set) => set !== this.#current).sort((a, b) => Number(revisionOf(b) - revisionOf(a)));
    const next = (this.#old[0] ? revisionOf(this.#old[0]) : 0n) + 1n;
    this.#revision = this.#current && revisionOf(this.#current) > next ? revisionOf(this.#current) : next;
  }

  /** The Deployment's metadata with its revision. The same object if it has that already. */
  get metadata(): Deployment['metadata'] {
    const [{ metadata }, revision] = [this.deployment, String(this.#revision)];
    if (metadata.annotations?.[REVISION] === revision) return metadata;
    return { ...metadata, annotations: { ...metadata.annotations, [REVISION]: revision } };
  }

  /** Takes one step for each ReplicaSet. Its change causes the next reconcile. */
  async write(client: ResourceClient, counts: Counts, nowMs: number): Promise<void> {
    const { deployment } = this;
    const limit = deployment.spec?.revisionHistoryLimit ?? Infinity;
    const replicas = replicasOf(deployment);
    // A member does not report which of its ready pods are updated, so all old ones are assumed to be among them.
    const updatedOf = (count: number) => Math.max(0, count - (counts.replicas - counts.updated));
    const status = {
      replicas: counts.updated,
      readyReplicas: updatedOf(counts.ready),
      availableReplicas: updatedOf(counts.available),
    };
    const create = () => {
      const set = newReplicaSet(deployment, podTemplateHash(deployment.spec!.template), this.#revision);
      return client.create(replicaSet.type, { ...set, spec: { ...set.spec, replicas } }, { isBrief: true });
    };
    const remove = (set: ReplicaSet) =>
      client.delete(replicaSet.type, keyOfObject(set), { preconditions: { uid: set.metadata.uid } });
    const current = this.#current;
    const annotations = current && newestAnnotations(deployment, current.metadata.annotations, this.#revision, nowMs);
    const writes = [
      current ? update(client, current, replicas, status, annotations) : create(),
      ...this.#old.map((set, index) => (index < limit ? update(client, set, 0, { replicas: 0 }) : remove(set))),
    ];
    await Promise.all(writes.map((write) => unlessGone(write)));
  }
}

function update(
  client: ResourceClient,
  set: ReplicaSet,
  replicas: number,
  counts: object,
  annotations = set.metadata.annotations,
): Promise<unknown> {
  const { metadata, spec } = set;
  if (spec.replicas !== replicas || annotations !== metadata.annotations)
    return client.replace(replicaSet.type, {
      ...set,
      metadata: { ...metadata, annotations },
      spec: { ...spec, replicas },
    });
  const status = { ...counts, observedGeneration: metadata.generation };
  return writeStatus(client, replicaSet, set, { ...set, status } as ReplicaSet);
}
