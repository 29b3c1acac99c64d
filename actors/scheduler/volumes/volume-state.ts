/**
 * What the auctioneer knows of the volumes that pods ask for: what its views show, and what it has decided that they don't show yet. Answers for each node whether a
 * pod's volumes can be there. Only pods with claims or disks cost anything.
 */
import type { MountedClaim } from '../../../schemas/messages/auction.js';
import type { SchedulerProfile } from '../../../schemas/messages/scheduler-profile.js';
import { type ObjectKey, splitKey } from '../../../schemas/meta/object.js';
import type { View, Views } from '../../../runtime/views/view.js';
import type { NodeFacts } from '../facts/node-facts.js';
import type { BoundPod } from '../facts/scheduling-views.js';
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
import { type VolumePod, claimsIn, hasVolumes, isExclusive, VolumeUsers, type VolumeFilter } from './volume-users.js';

const NOT_FOUND = ' not found';
const UNBOUND = 'pod has unbound immediate PersistentVolumeClaims';

export class VolumeState {
  /** By claim: what was chosen for it, until the views show it. */
  readonly #chosen = new Map<ObjectKey, VolumeChoice & { readonly node: string }>();
  /** The same by pod, for all its claims that were open. */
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

  /** Volumes for the open claims of a pod that has won a node: nobody else gets them until they are forgotten. */
  choose(pod: VolumePod, name: string): void {
    const node = this.hasBoundClaims(pod) ? undefined : this.nodes.get(name);
    const chosen = node && chooseVolumes(this.#storageOf(pod).unbound, node);
    if (!chosen || typeof chosen === 'string') return; // They have gone since the pod was auctioned.
    this.#choices.set(pod.uid, chosen);
    for (const choice of chosen) this.#chosen.set(choice.claim.key, { ...choice, node: name });
  }

  /** Undefined where there were none for all of its claims. */
  choicesOf({ uid }: Pick<VolumePod, 'uid'>): readonly VolumeChoice[] | undefined {
    return this.#choices.get(uid);
  }

  /** The views show it, or it came to nothing. */
  forget({ uid }: Pick<VolumePod, 'uid'>): void {
    for (const { claim } of this.#choices.get(uid) ?? []) this.#chosen.delete(claim.key);
    this.#choices.delete(uid);
  }

  /** Whoever binds or makes the volume can see what was chosen. */
  isPublished({ claim: { key, uid }, volume }: VolumeChoice, node: string): boolean {
    const claim = this.views.claims.get(key);
    if (claim?.uid !== uid) return false; // Another one has its name by now.
    if (claim.isBound) return true;
    return volume ? this.views.volumes.get(volume.name)?.claim?.uid === uid : claim.selectedNode === node;
  }

  /** Nothing is left to be bound, so the pod can be. */
  hasBoundClaims({ request: { claims = [] } }: Pick<VolumePod, 'request'>): boolean {
    return claims.every(({ key }) => this.views.claims.get(key)?.isBound);
  }

  /** Equal pods can be placed together: where one is changes nothing for the volumes of the next. */
  isShareable(pod: Pick<VolumePod, 'request'>): boolean {
    const { claims = [], disks } = pod.request;
    return !disks && this.hasBoundClaims(pod) && !claimsIn(this.views, claims).some(isExclusive);
  }

  /** Why no node is worth a look, in Kubernetes' words. */
  preFilter({ key, uid, request: { claims = [] } }: VolumePod, { filters }: SchedulerProfile): string | undefined {
    if (!filters.includes('VolumeBinding')) return undefined;
    const { classes, volumes } = this.views;
    const reasons = claims.flatMap(
      (mounted) => checkClaim(mounted, this.views.claims.get(mounted.key), { key, uid }) ?? [],
    );
    if (reasons.length > 0) return reasons.find((why) => why.endsWith(NOT_FOUND)) ?? reasons[0];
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

  /** Undefined where the pod has no volumes that matter. */
  checkVolumes(pod: VolumePod, profile: SchedulerProfile): VolumeFilter | undefined {
    if (!hasVolumes(pod.request)) return undefined;
    const refusal = this.preFilter(pod, profile);
    if (refusal) return () => [refusal];
    const storage = this.#storageOf(pod);
    const checks: readonly (readonly [plugIn: string, check: VolumeFilter])[] = [
      ['VolumeRestrictions', this.users.restrictionsFilter(pod)],
      ['NodeVolumeLimits', this.users.limitsFilter(pod)],
      ['VolumeBinding', (node) => checkVolumeBinding(storage, node)],
      ['VolumeZone', (node) => listOf(checkVolumeZone(storage.bound, node))],
    ];
    const enabled = checks.filter(([plugIn]) => profile.filters.includes(plugIn)).map(([, check]) => check);
    return (node) => {
      for (const check of enabled) {
        const reasons = check(node);
        if (reasons.length > 0) return reasons;
      }
      return [];
    };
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

  /** Large enough and of the right kind; the smallest first. */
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
