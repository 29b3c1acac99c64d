/** Which pods have volumes already, and what that means for others: the auctioneer's side of VolumeRestrictions and NodeVolumeLimits. */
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

/** The pod whose volumes are asked about. */
export interface VolumePod {
  readonly key: ObjectKey;
  readonly uid: string;
  readonly request: PodRequest;
}

/** Kubernetes' reasons why the pod's volumes can't be on the node; none: they can. */
export type VolumeFilter = (node: NodeFacts) => readonly string[];

type Use = Pick<VolumePod, 'uid' | 'request'>;

export const hasVolumes = ({ claims, disks }: PodRequest): boolean => claims !== undefined || disks !== undefined;

/** Those that there are. */
export const claimsIn = ({ claims }: StorageViews, mounted: readonly MountedClaim[]): ClaimFacts[] =>
  mounted.flatMap(({ key }) => claims.get(key) ?? []);

/** For one pod at a time. */
export const isExclusive = ({ accessModes }: ClaimFacts): boolean => accessModes.includes(ONE_POD);

export class VolumeUsers {
  /** Pods with volumes that were awarded to a node, until a view shows them there. */
  readonly #awarded = new Map<string, Use & { readonly node: string }>();

  constructor(
    private readonly views: StorageViews,
    private readonly bound: View<BoundPod>,
    private readonly nodes: View<NodeFacts>,
  ) {}

  award(pod: Use, node: string): void {
    if (hasVolumes(pod.request)) this.#awarded.set(pod.uid, { ...pod, node });
  }

  /** The award came to nothing, or a view shows the pod. */
  release(uid: string): void {
    this.#awarded.delete(uid);
  }

  *#usersOn(node: string, except: string): Iterable<PodRequest> {
    for (const { uid, request } of this.bound.by('node', node))
      if (uid !== except && hasVolumes(request)) yield request;
    for (const use of this.#awarded.values()) if (use.node === node && use.uid !== except) yield use.request;
  }

  #isUsed(claim: ObjectKey, except: string): boolean {
    // As in Kubernetes, what a node ran that is gone uses nothing.
    for (const { uid, node } of this.bound.by('claim', claim)) if (uid !== except && this.nodes.get(node)) return true;
    for (const { uid, request } of this.#awarded.values())
      if (uid !== except && request.claims?.some(({ key }) => key === claim)) return true;
    return false;
  }

  restrictionsFilter({ uid, request: { claims = [], disks = [] } }: Use): VolumeFilter {
    const exclusive = claimsIn(this.views, claims).filter(isExclusive);
    const isClaimed = exclusive.some(({ key }) => this.#isUsed(key, uid));
    return ({ name }) => {
      const there = () => [...this.#usersOn(name, uid)].flatMap((request) => request.disks ?? []);
      if (disks.length > 0 && isDiskTaken(disks, there())) return [TAKEN_DISK];
      return isClaimed ? [TAKEN_CLAIM] : [];
    };
  }

  limitsFilter({ uid, request }: Use): VolumeFilter {
    const wanted = this.#attachmentsOf(request);
    return ({ name }) => {
      const limits = wanted.length > 0 ? this.views.limits.get(name) : undefined;
      if (!limits || !wanted.some(({ driver }) => limits.has(driver))) return [];
      const there = [...this.#usersOn(name, uid)].flatMap((other) => this.#attachmentsOf(other));
      return exceedsLimits(wanted, there, limits) ? [TOO_MANY_VOLUMES] : [];
    };
  }

  /** A claim without a volume counts for whoever will make one. */
  #attachmentsOf({ claims = [] }: PodRequest): Attachment[] {
    return claimsIn(this.views, claims).flatMap((claim) => {
      const volume = this.views.volumes.get(claim.volume);
      if (volume) return volume.csi ? { driver: volume.csi.driver, volume: volume.csi.handle } : [];
      const { provisioner } = this.views.classes.get(claim.className) ?? {};
      return provisioner === undefined ? [] : { driver: provisioner, volume: `claim ${claim.key}` };
    });
  }
}
