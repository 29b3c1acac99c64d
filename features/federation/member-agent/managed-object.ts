/** Brings one object of a Work to its manifest, or removes it. It touches only objects that belong to the Work. */
import { createHash } from 'node:crypto';
import type { Clock } from '../../../runtime/process/clock.js';
import { backOffMs } from '../../../schemas/back-off.js';
import { StatusError } from '../../../schemas/errors.js';
import { deletesClaims, withRetainedClaims } from '../../../schemas/federation/claim-retention.js';
import {
  ADOPTED_ANNOTATION,
  MANAGED_LABEL,
  type Manifest,
  removalOf,
  REPLICAS_PATH,
  WORK_ANNOTATION,
} from '../../../schemas/federation/work.js';
import { valueAtPath, withValueAtPath } from '../../../schemas/kinds/custom-scale.js';
import type { WorkItem } from '../../../schemas/messages/member-link.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { type InheritedTimeout, inheritedTimeoutOf, withoutInheritedTimeout } from './inherited-timeout.js';
import { markLeftClaims, unmarkLeftClaims } from './left-claims.js';
import type { MemberApi } from './member-api.js';

/** A write without a response may still take effect until the API server's request timeout. */
const IN_FLIGHT_MS = 60_000;
/** Repairs slow down while something in the member keeps undoing them. */
const REPAIR_FIRST_MS = 100;
const REPAIR_MAX_MS = 30_000;

export interface ManagedObjectDependencies {
  readonly api: MemberApi;
  readonly clock: Clock;
  /** Whether the agent has this Work. */
  readonly isLive: (work: string) => boolean;
}

export interface ObjectOutcome {
  /** The object, if it exists and belongs to the Work. */
  readonly object?: KubeObject | undefined;
  readonly error?: Error;
  /** The work is not finished, and should be resumed after this time. */
  readonly againMs?: number;
}

export const ownerOf = (object: KubeObject | undefined): string | undefined =>
  object?.metadata.annotations?.[WORK_ANNOTATION];

const isAdopted = ({ metadata }: KubeObject): boolean => metadata.annotations?.[ADOPTED_ANNOTATION] === 'true';

/** Covers everything that a manifest can set. */
function fingerprintOf(object: KubeObject): string {
  const { status: _, metadata, ...rest } = object;
  const { uid, labels, annotations, finalizers, ownerReferences } = metadata;
  const text = JSON.stringify([uid, labels, annotations, finalizers, ownerReferences, rest]);
  return createHash('sha256').update(text).digest('base64');
}

export class ManagedObject {
  #applied: { readonly digest: string; readonly uid: string; readonly fingerprint: string } | undefined;
  #timeout: InheritedTimeout | undefined;
  #repairs = 0;
  #repairedMs = Number.NEGATIVE_INFINITY;
  #uncertainUntilMs = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly work: string,
    private readonly deps: ManagedObjectDependencies,
  ) {}

  /** `digest` identifies the version of the Work. Never rejects. */
  async apply(
    manifest: Manifest,
    found: KubeObject | undefined,
    spec: WorkItem['spec'],
    digest: string,
  ): Promise<ObjectOutcome> {
    const { api, clock } = this.deps;
    const conflict = found && this.#findConflict(found, spec.adopt === true);
    if (conflict) return { error: conflict };
    const own = found && this.#owns(found) ? found : undefined;
    const isRepair = this.#applied?.digest === digest;
    const fingerprint = found && fingerprintOf(found);
    if (isRepair && found && fingerprint === this.#applied?.fingerprint)
      return withoutInheritedTimeout(found, this.#timeout, clock.monotonic());
    const waitMs = isRepair ? this.#repairDelayMs() : 0;
    if (waitMs > 0) return { object: own, againMs: waitMs };
    try {
      const object = await api.apply(this.#marked(manifest, found, spec));
      this.#applied = { digest, uid: object.metadata.uid, fingerprint: fingerprintOf(object) };
      if (isRepair && fingerprint !== this.#applied.fingerprint) {
        this.#repairs++;
        this.#repairedMs = clock.monotonic();
      }
      this.#timeout = (found && inheritedTimeoutOf(found, object, clock.monotonic())) ?? this.#timeout;
      return withoutInheritedTimeout(object, this.#timeout, clock.monotonic());
    } catch (error) {
      const isRejected = error instanceof StatusError && error.code < 500;
      if (!isRejected) this.#uncertainUntilMs = clock.monotonic() + IN_FLIGHT_MS;
      return { object: own, error: error as Error };
    }
  }

  /** The object is gone, stopped or spared if the outcome is empty. Never rejects. */
  async delete(manifest: Manifest, found: KubeObject | undefined): Promise<ObjectOutcome> {
    const waitMs = this.#uncertainUntilMs - this.deps.clock.monotonic();
    if (!found || !this.#owns(found)) return waitMs > 0 ? { againMs: waitMs } : {};
    if (removalOf(manifest) === 'Prune' && isAdopted(found)) return {};
    try {
      const isStopping = removalOf(manifest) === 'Stop' && deletesClaims(found, 'whenDeleted');
      if (isStopping && !found.metadata.deletionTimestamp) return await this.#stop(manifest, found, waitMs);
      await markLeftClaims(this.deps.api, found);
      if (!found.metadata.deletionTimestamp) await this.deps.api.delete(found, found.metadata.uid);
      return { object: found, againMs: REPAIR_MAX_MS };
    } catch (error) {
      return { object: found, error: error as Error };
    }
  }

  /** Makes the object the member's own, so that no later Work changes it without adopting it. Never rejects. */
  async release(manifest: Manifest, found: KubeObject | undefined, spec: WorkItem['spec']): Promise<ObjectOutcome> {
    if (!found || !this.#owns(found) || found.metadata.deletionTimestamp) return {};
    const kept = this.#marked(manifest, found, { ...spec, memberOwnsReplicas: true });
    const { labels, annotations } = manifest.metadata;
    try {
      await unmarkLeftClaims(this.deps.api, found);
      await this.deps.api.apply({ ...kept, metadata: { ...kept.metadata, labels, annotations } });
      this.#applied = undefined;
      return {};
    } catch (error) {
      return { object: found, error: error as Error };
    }
  }

  /** Uses the member's spec, because the member may have rejected the manifest's. */
  async #stop(manifest: Manifest, found: KubeObject, waitMs: number): Promise<ObjectOutcome> {
    const stopped = withRetainedClaims({ ...manifest, spec: found['spec'] }, 0);
    const object = await this.deps.api.apply(this.#marked(stopped, found, {}));
    const { observedGeneration, replicas } = object['status'] ?? {};
    const isDone = observedGeneration === object.metadata.generation && !replicas && waitMs <= 0;
    return isDone ? {} : { object, againMs: REPAIR_MAX_MS };
  }

  /** The UID covers an object whose annotation was removed. */
  #owns(object: KubeObject): boolean {
    const owner = ownerOf(object);
    return owner === undefined ? object.metadata.uid === this.#applied?.uid : owner === this.work;
  }

  #findConflict(found: KubeObject, mayAdopt: boolean): StatusError | undefined {
    const about = `${found.kind} ${found.metadata.name}`;
    const owner = ownerOf(found);
    if (found.metadata.deletionTimestamp) return new StatusError(409, 'Conflict', `${about} is being deleted`);
    if (this.#owns(found)) return undefined;
    if (owner !== undefined && this.deps.isLive(owner))
      return new StatusError(409, 'AlreadyExists', `${about} belongs to the Work ${owner}`);
    if (mayAdopt) return undefined;
    return new StatusError(409, 'AlreadyExists', `${about} already exists in the member: delete it there, or adopt it`);
  }

  #repairDelayMs(): number {
    const sinceMs = this.deps.clock.monotonic() - this.#repairedMs;
    if (sinceMs > 2 * REPAIR_MAX_MS) this.#repairs = 0;
    return backOffMs(this.#repairs, REPAIR_FIRST_MS, REPAIR_MAX_MS) - sinceMs;
  }

  #marked(manifest: Manifest, found: KubeObject | undefined, spec: Partial<WorkItem['spec']>): Manifest {
    const { memberOwnsReplicas, replicasPath = REPLICAS_PATH } = spec;
    const { labels, annotations } = manifest.metadata;
    const adoption = found && (isAdopted(found) || !this.#owns(found)) && { [ADOPTED_ANNOTATION]: 'true' };
    const metadata = {
      ...manifest.metadata,
      ...(found && { uid: found.metadata.uid }),
      labels: { ...labels, [MANAGED_LABEL]: 'true' },
      annotations: { ...annotations, [WORK_ANNOTATION]: this.work, ...adoption },
    };
    const replicas = memberOwnsReplicas ? valueAtPath(found, replicasPath) : undefined;
    if (!found || replicas === undefined || removalOf(found) === 'Stop') return { ...manifest, metadata };
    // Leaving the field out would reset it while the agent is its only owner.
    const { resourceVersion } = found.metadata;
    return withValueAtPath({ ...manifest, metadata: { ...metadata, resourceVersion } }, replicasPath, replicas);
  }
}
