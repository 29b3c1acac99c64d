/** What the reconciles of all copied types share: the copies in the form of Works, and the writes that follow. */
import type { ResourceClient } from '../../../../runtime/writes/resource-client.js';
import { targetsObject } from '../../../../schemas/federation/apply-override.js';
import { CLAIM_TYPE, copyNameOf } from '../../../../schemas/federation/site-copies.js';
import type { Manifest } from '../../../../schemas/federation/work.js';
import type { KindDefinition } from '../../../../schemas/kinds/kind.js';
import { matchesSelector } from '../../../../schemas/meta/label-selector.js';
import { keyOf } from '../../../../schemas/meta/object.js';
import { SITE_LABEL } from '../../../../schemas/sites/site.js';
import { inBatches } from '../../../../actors/controllers/in-batches.js';
import { unlessGone } from '../../../../actors/controllers/write-errors.js';
import type { Member } from '../members.js';
import type { ObjectState } from '../object-plan.js';
import { idOf } from '../objects/object-id.js';
import type { Rendered } from '../objects/renderer.js';
import type { Source } from '../objects/sources.js';
import type { WorkItem } from '../objects/work-view.js';
import type { RemovalPace } from '../removal-pace.js';
import type { Scope } from '../scope.js';
import type { Copy } from './copy-view.js';
import { type CopyTarget, type CopyWriter, deleteCopy, stopCopy } from './copy-writer.js';
import { type NameInSite, podSpecOf } from './site-copy.js';
import type { SiteViews } from './site-views.js';
import { isMarked } from './config-marks.js';

export interface CopyState extends Pick<ObjectState, 'source' | 'scope' | 'renderer'> {
  /** By site. */
  readonly copies: ReadonlyMap<string, Copy>;
  readonly writer: CopyWriter;
  readonly pace: RemovalPace;
  /** See `CopyWriter.plan`. */
  readonly epoch: number;
  readonly views: SiteViews;
  readonly kinds: readonly KindDefinition[];
}

/** A workload whose own node selector names a site runs only there. */
export function withinNodeSelector(scope: Scope, manifest: Manifest): Scope {
  const site = podSpecOf(manifest)?.nodeSelector?.[SITE_LABEL];
  return site === undefined
    ? scope
    : { ...scope, members: new Map([...scope.members].filter(([name]) => name === site)) };
}

/** Describes each selected site's copy as a member's Work, so that stages and statuses follow the same rules. */
export function asWorks(
  state: CopyState,
  adjust: (work: WorkItem) => WorkItem = (work) => work,
  showsRejection: (site: string) => boolean = () => true,
): ObjectState {
  const { source, scope, renderer, copies, writer } = state;
  const works = new Map<string, WorkItem>();
  for (const member of scope.members.keys()) {
    const copy = copies.get(member);
    const rejected = showsRejection(member) ? writer.rejectionIn(member) : undefined;
    if (!copy && !rejected) continue;
    const work: WorkItem = {
      key: copy?.key ?? '',
      uid: copy?.uid ?? '',
      member,
      id: source.id,
      namespace: source.namespace!,
      sourceUid: source.object.metadata.uid,
      isWorkload: false,
      revision: (rejected ?? copy)!.revision,
      replicas: copy?.scaledFrom ?? copy?.object.replicas,
      memberOwnsReplicas: copy?.scaledFrom !== undefined,
      isTombstone: false,
      isDeleted: false,
      isApplied: !rejected && !copy!.isTerminating,
      rejection: rejected?.message,
      object: copy?.object,
      unschedulable: 0,
    };
    works.set(member, adjust(work));
  }
  return { source, scope, renderer, works, allWorks: [...works.values()] };
}

export function namesInSite(state: CopyState, member: Member, version: Rendered | undefined): NameInSite {
  const hasCopy = hasCopyIn(state, member, version);
  return (type, name) => {
    const ofSet = type === CLAIM_TYPE ? claimOfCopiedSet(state, name, member.name) : undefined;
    return ofSet ?? (hasCopy(type, name) ? copyNameOf(name, member.name) : name);
  };
}

/** Returns `data-db--SITE-0` for `data-db-0`, if that is a claim of the StatefulSet `db` and not an object of its own. */
function claimOfCopiedSet({ source, views }: CopyState, claim: string, site: string): string | undefined {
  const [, stem, ordinal] = /^(.+)-(\d+)$/.exec(claim) ?? [];
  if (stem === undefined || views.copied.get(CLAIM_TYPE)!.get(keyOf(source.namespace, claim))) return undefined;
  const [set] = views.copied.get('statefulsets.apps')!.by('claimStems', keyOf(source.namespace, stem));
  const retained = `${stem}--${site}-${ordinal}`;
  if (!set) return views.copied.get(CLAIM_TYPE)!.get(keyOf(source.namespace, retained)) && retained;
  const name = set.key.slice(set.namespace.length + 1);
  return `${stem.slice(0, -name.length)}${copyNameOf(name, site)}-${ordinal}`;
}

/** An object that does not exist yet is expected to be an original, so that no pod starts with the wrong one. */
function hasCopyIn(
  { source, views, kinds }: CopyState,
  { name: site, labels }: Member,
  version: Rendered | undefined,
): (type: string, name: string) => boolean {
  return (type, name) => {
    if (views.copied.get(type)!.get(keyOf(source.namespace, name))?.isShared) return false;
    if (type === CLAIM_TYPE) return true;
    if (!isMarked(version?.manifest, type, name)) return false;
    // The override may have been removed since, and then only the sites that use their copies have any.
    return (
      views.isReferenced(idOf(type, keyOf(source.namespace, copyNameOf(name, site)))) ||
      views
        .by('placements', 'namespace', source.namespace!)
        .filter((placement) => views.selectedBy(placement).has(site))
        .flatMap(({ spec }) => spec.overrides ?? [])
        .some((one) => matchesSelector(one.clusters ?? {}, labels) && targetsObject(one, kinds, { type, name }))
    );
  };
}

/**
 * Only a user's change removes a copy: the site is no longer selected, or has neither a Site nor nodes. Without a
 * Placement, all sites keep what they have. So they do if it selects no site, as after a typo.
 */
export function isDeselected({ scope, views }: CopyState, { site }: Copy): boolean {
  if (!views.member(site)) return !views.hasNodes(site);
  return !scope.members.has(site) && scope.members.size > 0;
}

/** Returns the delay after which the object must be reconciled again, or Infinity. */
export async function writeCopies(
  { source, copies, writer, epoch }: CopyState,
  targets: readonly CopyTarget[],
  removed: readonly Copy[],
  client: ResourceClient,
): Promise<number> {
  const sites = targets.map(({ site }) => site);
  writer.retain(sites);
  const writes = targets.flatMap((target) => writer.plan(source, target, copies.get(target.site), epoch) ?? []);
  // A copy that has changed meanwhile causes another reconcile.
  await inBatches(writes, (write) => unlessGone(write(client), [409]));
  await removeCopies(source, removed, client);
  return writer.retryMsOf(sites);
}

/** An object that the original does not own is a user's, however much it looks like a copy. */
export const isRemovable = ({ object }: Pick<Source, 'object'>, copy: Copy): boolean =>
  copy.originalUid === object.metadata.uid && !copy.isTerminating && !copy.isAtRest;

/** For the copies of an original that still exists, so it deletes no data. */
export const removeCopies = (
  source: Pick<Source, 'type' | 'object'>,
  copies: readonly Copy[],
  client: ResourceClient,
) =>
  inBatches(
    copies.filter((copy) => isRemovable(source, copy)),
    (copy) => (copy.hasClaims ? stopCopy : deleteCopy)(client, source.type, copy),
  );
