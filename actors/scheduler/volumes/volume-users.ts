/** Tracks which pods use which volumes, for the VolumeRestrictions and NodeVolumeLimits filters. */
import type { MountedClaim, PodRequest } from '../../../schemas/messages/auction.js';
import type { ObjectKey } from '../../../schemas/meta/object.js';
import type { View } from '../../../runtime/views/view.js';
import type { NodeFacts } from '../facts/node-facts.js';
import type { BoundPod } from '../facts/scheduling-views.js';
import type { ClaimFacts, StorageViews } from './storage-facts.js';
import {
  type Attachment,
  exceedsLimits,
  isDiskTaken,
  ONE_POD,
  TAKEN_CLAIM,
  TAKEN_DISK,
  TOO_MANY_VOLUMES,
} from './volume-sharing.js';
import { findUnreadable } from '../../../runtime/views/unreadable.js';
import { splitKey } from '../../../schemas/meta/object.js';

/** The pod whose volumes are being checked. */
export interface VolumePod {
  readonly key: ObjectKey;
  readonly uid: string;
  readonly request: PodRequest;
}

/** Returns Kubernetes' reasons why the node cannot use the pod's volumes, or an empty list if it can. */
export type VolumeFilter = (node: NodeFacts) => readonly string[];

/** Returns the node's weighted score for the pod's volumes. */
export type VolumeScore = (node: NodeFacts) => number;

type Use = Pick<VolumePod, 'uid' | 'request'>;

export const hasVolumes = ({ claims, disks }: PodRequest): boolean => claims !== undefined || disks !== undefined;

/** Looks up the mounted claims, skipping those that do not exist. */
export const claimsIn = ({ claims }: StorageViews, mounted: readonly MountedClaim[]): ClaimFacts[] =>
  mounted.flatMap(({ key }) => claims.get(key) ?? []);

/** True if only one pod at a time may use the claim. */
export const isExclusive = ({ accessModes }: ClaimFacts): boolean => accessModes.includes(ONE_POD);

export class VolumeUsers {
  /** By UID: awarded pods with volumes, until a view shows them bound. */
  readonly #awarded = new Map<string, Use & { readonly node: string }>();

  constructor(
    private readonly views: StorageViews,
    private readonly bound: View<BoundPod>,
    private readonly nodes: View<NodeFacts>,
  ) {}

  award(pod: Use, node: string): void {
    if (hasVolumes(pod.request)) this.#awarded.set(pod.uid, { ...pod, node });
  }

  /** Forgets an award, because it failed or a view now shows the pod. */
  release(uid: string): void {
    this.#awarded.delete(uid);
  }

  *#usersOn(node: string, except: string): Iterable<PodRequest> {
    for (const { uid, request } of this.bound.by('node', node))
      if (uid !== except && hasVolumes(request)) yield request;
    for (const use of this.#awarded.values()) if (use.node === node && use.uid !== except) yield use.request;
  }

  #isUsed(claim: ObjectKey, except: string): boolean {
    if (findUnreadable(this.bound, splitKey(claim).namespace)) return true;
    // As in Kubernetes, pods on a deleted node do not count as users.
    for (const { uid, node } of this.bound.by('claim', claim)) if (uid !== except && this.nodes.get(node)) return true;
    for (const { uid, request } of this.#awarded.values())
      if (uid !== except && request.claims?.some(({ key }) => key === claim)) return true;
    return false;
  }

  restrictionsFilter({ uid, request: { claims = [], disks = [] } }: Use): VolumeFilter {
    const exclusive = claimsIn(this.views, claims).filter(isExclusive);
    const isClaimed = exclusive.some(({ key }) => this.#isUsed(key, uid));
    return ({ name }) => {
      const existing = () => [...this.#usersOn(name, uid)].flatMap((request) => request.disks ?? []);
      if (disks.length > 0 && isDiskTaken(disks, existing())) return [TAKEN_DISK];
      return isClaimed ? [TAKEN_CLAIM] : [];
    };
  }

  limitsFilter({ uid, request }: Use): VolumeFilter {
    const wanted = this.#attachmentsOf(request);
    const required = wanted.filter(({ driver }) => this.views.requiredDrivers.get(driver));
    return ({ name }) => {
      const limits = wanted.length > 0 ? this.views.limits.get(name) : undefined;
      const missing = required.find(({ driver }) => !limits?.has(driver));
      if (missing) return [`${missing.driver} CSI driver is not installed on the node`];
      if (!limits || !wanted.some(({ driver }) => Number.isFinite(limits.get(driver)))) return [];
      const existing = [...this.#usersOn(name, uid)].flatMap((other) => this.#attachmentsOf(other));
      return exceedsLimits(wanted, existing, limits) ? [TOO_MANY_VOLUMES] : [];
    };
  }

  /** A claim without a volume counts against the limit of its class's provisioner. */
  #attachmentsOf({ claims = [] }: PodRequest): Attachment[] {
    return claimsIn(this.views, claims).flatMap((claim) => {
      const volume = this.views.volumes.get(claim.volume);
      if (volume) return volume.csi ? { driver: volume.csi.driver, volume: volume.csi.handle } : [];
      const { provisioner } = this.views.classes.get(claim.className) ?? {};
      return provisioner === undefined ? [] : { driver: provisioner, volume: `claim ${claim.key}` };
    });
  }
}
