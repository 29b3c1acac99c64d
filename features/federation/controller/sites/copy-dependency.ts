/** Copies a claim or an autoscaler for each selected site, and a ConfigMap or Secret for the sites that override it. */
import { HUB_ONLY_ANNOTATION } from '../../../../schemas/federation/federated-namespace.js';
import type { ResourceClient } from '../../../../runtime/writes/resource-client.js';
import { CLAIM_TYPE, CONFIG_TYPES, copyNameOf } from '../../../../schemas/federation/site-copies.js';
import { matchesSelector } from '../../../../schemas/meta/label-selector.js';
import { keyOf } from '../../../../schemas/meta/object.js';
import { AUTOSCALER_TYPE } from '../hub-views.js';
import type { Member } from '../members.js';
import { deliveryProblems, type ObjectResult, renderFor } from '../object-plan.js';
import { problemOf } from '../problems.js';
import { objectStatusOf } from '../status/object-status.js';
import { writeStatus } from '../status/write-status.js';
import { asWorks, type CopyState, writeCopies } from './copy-plan.js';
import type { Copy } from './copy-view.js';
import { idOf } from '../objects/object-id.js';

const KEEP_DATA = 'to keep the data, delete it again with --cascade=orphan, and then apply it';
const RUN_ONCE = `if that is intended, annotate the autoscaler with ${HUB_ONLY_ANNOTATION}=true`;

export async function copyDependency(state: CopyState, client: ResourceClient): Promise<ObjectResult> {
  const { source, scope, renderer, copies, views } = state;
  if (source.object.metadata.deletionTimestamp) {
    const describe = (names: string) =>
      `it is being deleted, with its data in ${names} once no pod uses that; ${KEEP_DATA}`;
    return { problems: problemOf('ClaimTerminating', [...copies.keys()], describe), progress: undefined };
  }
  const scaled = scaledSitesOf(state);
  // A copy that has lost its override is still updated, because running pods may use it.
  const needsCopy = ({ name, labels }: Member) =>
    CONFIG_TYPES.includes(source.type)
      ? copies.has(name) ||
        views.isReferenced(idOf(source.type, keyOf(source.namespace, copyNameOf(source.name, name)))) ||
        scope.overrides.some(({ clusters = {} }) => matchesSelector(clusters, labels))
      : (scaled?.has(name) ?? true);
  const members = [...scope.members.values()].filter(needsCopy);
  const targets = members.map((member) => ({
    site: member.name,
    rendered: renderFor(renderer, member),
    nameInSite: (_: string, name: string) => name,
  }));
  // A site keeps the data of its claims, and what its remaining workloads may need.
  const isRemoved = ({ site }: Copy) =>
    scaled
      ? !scaled.has(site)
      : source.type !== CLAIM_TYPE && !scope.members.has(site) && !views.runsWorkloads(source.namespace, site);
  const removed = [...copies.values()].filter(isRemoved);
  const recheckMs = await writeCopies(state, targets, removed, client);
  const described = asWorks(state);
  const reported = members.flatMap(({ name, isActive }) => (isActive && described.works.get(name)) || []);
  const problems = deliveryProblems(described, members);
  if (scaled && !isScalingOriginal(state))
    problems.push({ reason: 'NoTarget', message: `its target does not run in sites; ${RUN_ONCE}` });
  const status = objectStatusOf(source, reported, problems.length === 0);
  if (status) problems.push(...(await writeStatus(client, source.kind, source.object, { ...source.object, status })));
  return { problems, progress: undefined, recheckMs };
}

function scaleTargetOf({ source: { namespace, object }, views, kinds }: CopyState) {
  const { kind, name } = object['spec'].scaleTargetRef;
  const type = kinds.find((one) => one.kind === kind && views.copied.has(one.type))?.type;
  return type === undefined ? undefined : { type, key: keyOf(namespace, name) };
}

function isScalingOriginal(state: CopyState): boolean {
  const target = scaleTargetOf(state);
  return target !== undefined && state.views.copied.get(target.type)!.get(target.key)?.isOriginal !== false;
}

/** For an autoscaler, the sites that have a copy of its target. */
function scaledSitesOf(state: CopyState): Set<string> | undefined {
  if (state.source.type !== AUTOSCALER_TYPE) return undefined;
  const target = scaleTargetOf(state);
  return new Set(target ? state.views.copiesOf(target.type, target.key).map(({ site }) => site) : []);
}
