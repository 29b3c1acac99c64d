/**
 * The auctioneer's volume state: what its views show, plus its own choices that they do not show yet. Decides on which
 * nodes a pod's volumes are available. Pods without claims or disks incur no cost.
 */
import type { MountedClaim } from '../../../schemas/messages/auction.js';
import type { SchedulerProfile } from '../../../schemas/messages/scheduler-profile.js';
import { type ObjectKey, splitKey } from '../../../schemas/meta/object.js';
import type { View, Views } from '../../../runtime/views/view.js';
import type { NodeFacts } from '../facts/node-facts.js';
import type { BoundPod } from '../facts/scheduling-views.js';
import { capacityScore } from './capacity-score.js';
import { type ClaimFacts, openStorageViews, type StorageViews, type VolumeFacts } from './storage-facts.js';
import {
  type VolumeChoice,
  chooseVolumes,
  FittingVolumes,
  type UnboundClaim,
  type PodStorage,
  checkVolumeZone,
  checkVolumeBinding,
} from './volume-binding.js';
import {
  type VolumePod,
  claimsIn,
  hasVolumes,
  isExclusive,
  VolumeUsers,
  type VolumeFilter,
  type VolumeScore,
} from './volume-users.js';

const NOT_FOUND = ' not found';
const UNBOUND = 'pod has unbound immediate PersistentVolumeClaims';

export class VolumeState {
  /** By claim key: the choice made for it, until the views show it. */
  readonly #chosen = new Map<ObjectKey, VolumeChoice & { readonly node: string }>();
  /** By pod UID: the choices for all its unbound claims. */
  readonly #choices = new Map<string, readonly VolumeChoice[]>();

  private constructor(
    readonly views: StorageViews,
    readonly users: VolumeUsers,
    private readonly nodes: View<NodeFacts>,
  ) {}

  static async open(views: Views, bound: View<BoundPod>, nodes: View<NodeFacts>): Promise<VolumeState> {
    const storage = await openStorageViews(views);
    return new VolumeState(storage, new VolumeUsers(storage, bound, nodes), nodes);
  }

  /**
   * Chooses volumes for the unbound claims of a pod that has won a node, and reserves them until `forget` is called.
   */
  choose(pod: VolumePod, name: string): void {
    const node = this.hasBoundClaims(pod) ? undefined : this.nodes.get(name);
    const chosen = node && chooseVolumes(this.#storageOf(pod).unbound, node);
    if (!chosen || typeof chosen === 'string') return; // The volumes may have become unavailable since the auction.
    this.#choices.set(pod.uid, chosen);
    for (const choice of chosen) this.#chosen.set(choice.claim.key, { ...choice, node: name });
  }

  /** Returns undefined unless volumes were chosen for all of the pod's unbound claims. */
  choicesOf({ uid }: Pick<VolumePod, 'uid'>): readonly VolumeChoice[] | undefined {
    return this.#choices.get(uid);
  }

  /** Drops the pod's choices, once the views show them or the placement is cancelled. */
  forget({ uid }: Pick<VolumePod, 'uid'>): void {
    for (const { claim } of this.#choices.get(uid) ?? []) this.#chosen.delete(claim.key);
    this.#choices.delete(uid);
  }

  /** True if the views show the choice, so that the volume controller or provisioner can act on it. */
  isPublished({ claim: { key, uid }, volume }: VolumeChoice, node: string): boolean {
    const claim = this.views.claims.get(key);
    if (claim?.uid !== uid) return false; // The claim was deleted or replaced.
    if (claim.isBound) return true;
    return volume ? this.views.volumes.get(volume.name)?.claim?.uid === uid : claim.selectedNode === node;
  }

  /** True if all of the pod's claims are bound, so that the pod itself can be bound. */
  hasBoundClaims({ request: { claims = [] } }: Pick<VolumePod, 'request'>): boolean {
    return claims.every(({ key }) => this.views.claims.get(key)?.isBound);
  }

  /** True if equivalent pods can share an auction, because placing one does not affect the volumes of the next. */
  isShareable(pod: Pick<VolumePod, 'request'>): boolean {
    const { claims = [], disks } = pod.request;
    return !disks && this.hasBoundClaims(pod) && !claimsIn(this.views, claims).some(isExclusive);
  }

  /** Returns Kubernetes' reason if the pod's claims rule out every node, like VolumeBinding's PreFilter. */
  preFilter({ key, uid, request: { claims = [] } }: VolumePod, { filters }: SchedulerProfile): string | undefined {
    if (!filters.includes('VolumeBinding')) return undefined;
    const { classes, volumes } = this.views;
    const reasons = claims.flatMap(
      (mounted) => checkClaim(mounted, this.views.claims.get(mounted.key), { key, uid }) ?? [],
    );
    if (reasons.length > 0) return reasons.find((reason) => reason.endsWith(NOT_FOUND)) ?? reasons[0];
    const isImmediate = (claim: ClaimFacts) =>
      !claim.isBound && (claim.volume !== '' || !classes.get(claim.className)?.waitsForConsumer);
    if (claimsIn(this.views, claims).some(isImmediate)) return UNBOUND;
    const own = claimsIn(
      this.views,
      claims.filter(({ isEphemeral }) => !isEphemeral),
    );
    const orphan = own.find(({ isBound, volume }) => isBound && !volumes.get(volume));
    return orphan && `persistentvolume ${JSON.stringify(orphan.volume)}${NOT_FOUND}`;
  }

  /** Returns a node filter for the pod's volumes, or undefined if it has no claims or disks. */
  checkVolumes(pod: VolumePod, profile: SchedulerProfile): VolumeFilter | undefined {
    if (!hasVolumes(pod.request)) return undefined;
    const rejection = this.preFilter(pod, profile);
    if (rejection) return () => [rejection];
    const storage = this.#storageOf(pod);
    const checks: readonly (readonly [plugIn: string, check: VolumeFilter])[] = [
      ['VolumeRestrictions', this.users.restrictionsFilter(pod)],
      ['NodeVolumeLimits', this.users.limitsFilter(pod)],
      ['VolumeBinding', (node) => checkVolumeBinding(storage, node)],
      ['VolumeZone', (node) => listOf(checkVolumeZone(storage.bound, node))],
    ];
    const enabled = checks.filter(([plugin]) => profile.filters.includes(plugin)).map(([, check]) => check);
    return (node) => {
      for (const check of enabled) {
        const reasons = check(node);
        if (reasons.length > 0) return reasons;
      }
      return [];
    };
  }

  /** Returns undefined unless the pod has unbound claims, and the profile scores them. */
  scoreVolumes(pod: VolumePod, { scores }: SchedulerProfile): VolumeScore | undefined {
    const weight = scores['VolumeBinding'] ?? 0;
    if (weight === 0 || this.hasBoundClaims(pod)) return undefined;
    const { unbound } = this.#storageOf(pod);
    return (node) => weight * capacityScore(unbound, node);
  }

  #storageOf({ request: { claims = [] } }: VolumePod): PodStorage {
    const all = claimsIn(this.views, claims);
    const open = all.filter(({ isBound }) => !isBound).sort((a, b) => a.bytes - b.bytes);
    return {
      bound: all.filter(({ isBound }) => isBound).map(({ volume }) => this.views.volumes.get(volume)),
      unbound: open.flatMap((claim) => this.#unboundClaim(claim) ?? []),
    };
  }

  #unboundClaim(claim: ClaimFacts): UnboundClaim | undefined {
    const storageClass = this.views.classes.get(claim.className);
    if (!storageClass) return undefined;
    const chosen = this.#chosen.get(claim.key);
    const volumes = this.#volumesFor(claim);
    const own = chosen?.volume ?? volumes.find((volume) => isFor(volume, claim));
    const isProvisioned = chosen !== undefined && !chosen.volume;
    return {
      claim: isProvisioned ? { ...claim, selectedNode: chosen.node } : claim,
      class: storageClass,
      fitting: new FittingVolumes(own ? [own] : volumes.filter((volume) => this.#isFree(volume, claim))),
      capacities: this.views.capacityDrivers.get(storageClass.provisioner ?? '') && [
        ...this.views.capacities.by('class', storageClass.name),
      ],
    };
  }

  /** Returns the volumes that match the claim's size, classes and volume mode, smallest first. */
  #volumesFor({ className, attributesClass, bytes, mode }: ClaimFacts): VolumeFacts[] {
    return [...this.views.volumes.by('class', className)]
      .filter((volume) => volume.bytes >= bytes && volume.mode === mode && !volume.isTerminating)
      .filter((volume) => volume.attributesClass === attributesClass)
      .sort((a, b) => a.bytes - b.bytes);
  }

  #isFree(volume: VolumeFacts, { accessModes, selects }: ClaimFacts): boolean {
    if (volume.claim || !volume.isAvailable) return false;
    if (!accessModes.every((mode) => volume.accessModes.includes(mode)) || selects?.(volume.labels) === false)
      return false;
    for (const chosen of this.#chosen.values()) if (chosen.volume?.uid === volume.uid) return false;
    return true;
  }
}

const listOf = (reason: string | undefined): readonly string[] => (reason === undefined ? [] : [reason]);

const isFor = ({ claim }: VolumeFacts, { key, uid }: ClaimFacts): boolean =>
  claim !== undefined && claim.key === key && (!claim.uid || claim.uid === uid);

function checkClaim(
  { key, isEphemeral }: MountedClaim,
  claim: ClaimFacts | undefined,
  pod: Pick<VolumePod, 'key' | 'uid'>,
): string | undefined {
  const { name } = splitKey(key);
  const named = `persistentvolumeclaim ${JSON.stringify(name)}`;
  if (!claim) return isEphemeral ? `waiting for ephemeral volume controller to create the ${named}` : named + NOT_FOUND;
  if (claim.isLost) return `${named} bound to non-existent persistentvolume ${JSON.stringify(claim.volume)}`;
  if (claim.isTerminating) return `${named} is being deleted`;
  if (isEphemeral && claim.owner !== pod.uid) return `PVC ${key} was not created for pod ${pod.key} (pod is not owner)`;
  return undefined;
}
