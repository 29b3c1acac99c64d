/** What the reconciles of all copied types share: the copies in the form of Works, and the writes that follow. */
import type { ResourceClient } from '../../../../runtime/writes/resource-client.js';
import { targetsObject } from '../../../../schemas/federation/apply-override.js';
import type { Placement } from '../../../../schemas/federation/placement.js';
import { CLAIM_TYPE } from '../../../../schemas/federation/site-copies.js';
import type { Manifest } from '../../../../schemas/federation/work.js';
import type { KindDefinition } from '../../../../schemas/kinds/kind.js';
import { matchesSelector, selectorText } from '../../../../schemas/meta/label-selector.js';
import { keyOf } from '../../../../schemas/meta/object.js';
import { SITE_LABEL } from '../../../../schemas/sites/site.js';
import { inBatches } from '../../in-batches.js';
import { unlessGone } from '../../write-errors.js';
import type { Member } from '../members.js';
import type { ObjectState } from '../object-plan.js';
import type { Source } from '../objects/sources.js';
import type { WorkItem } from '../objects/work-view.js';
import type { Scope } from '../scope.js';
import type { Copy } from './copy-view.js';
import { type CopyTarget, type CopyWriter, deleteCopy } from './copy-writer.js';
import { type HasCopy, podSpecOf } from './site-copy.js';
import type { SiteViews } from './site-views.js';

export interface CopyState extends Pick<ObjectState, 'source' | 'scope' | 'renderer'> {
  /** By site. */
  readonly copies: ReadonlyMap<string, Copy>;
  readonly writer: CopyWriter;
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
export function asWorks(state: CopyState, adjust: (work: WorkItem) => WorkItem = (work) => work): ObjectState {
  const { source, scope, renderer, copies, writer } = state;
  const works = new Map<string, WorkItem>();
  for (const member of scope.members.keys()) {
    const [copy, rejected] = [copies.get(member), writer.rejectionIn(member)];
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
      replicas: copy?.object.replicas,
      memberOwnsReplicas: false,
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

/** An object that does not exist yet is expected to be an original, so that no pod starts with the wrong one. */
export function hasCopyIn({ source, views, kinds }: CopyState, { name: site, labels }: Member): HasCopy {
  return (type, name) => {
    if (views.copied.get(type)!.get(keyOf(source.namespace, name))?.isOriginal === false) return false;
    return (
      type === CLAIM_TYPE ||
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
 * Placement, all sites keep what they have. So they do if its selector has changed to match nothing, as after a typo.
 */
export function isDeselected({ scope, views }: CopyState, { site, selector }: Copy): boolean {
  const member = views.member(site);
  if (!member) return !views.hasNodes(site);
  const isDeliberate = (one: Placement) => views.selectedBy(one).size > 0 || selectorText(one.spec.sites!) === selector;
  return !scope.members.has(site) && scope.placements.some(isDeliberate);
}

/** Returns the delay after which the object must be reconciled again, or Infinity. */
export async function writeCopies(
  { source, copies, writer, epoch }: CopyState,
  targets: readonly CopyTarget[],
  removed: readonly Copy[],
  client: ResourceClient,
): Promise<number> {
  writer.retain(targets);
  const writes = targets.flatMap((target) => writer.plan(source, target, copies.get(target.site), epoch) ?? []);
  // A copy that has changed meanwhile causes another reconcile.
  await inBatches(writes, (write) => unlessGone(write(client), [409]));
  await removeCopies(source, removed, client);
  return writer.retryMs;
}

export const removeCopies = ({ type }: Pick<Source, 'type'>, copies: readonly Copy[], client: ResourceClient) =>
  inBatches(
    copies.filter(({ isTerminating }) => !isTerminating),
    (copy) => deleteCopy(client, type, copy),
  );
