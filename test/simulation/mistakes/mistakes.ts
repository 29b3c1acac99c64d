/** The steps from which a seed draws its sequence. Each applies to some topologies and applications. */
import { SITE_LABEL } from '../../../schemas/sites/site.js';
import { KINDS } from '../federation/federation-story.js';
import { NAMESPACE } from '../federation/sim-member.js';
import { adopted, APP, database, files, migration, web } from './applications.js';
import type { Operator } from './operator.js';
import { LABELS } from './topology.js';

type Mistake = readonly [name: string, applies: (o: Operator) => boolean, make: (o: Operator) => Promise<unknown>];

const HUB_ONLY = 'troupe.dev/hub-only';
const ORPHAN = { propagationPolicy: 'Orphan' };

const always = () => true;
const isPlaced = (o: Operator) => o.topology.kind !== 'plain';
const inSites = (o: Operator) => o.topology.kind === 'sites';
const inMembers = (o: Operator) => o.topology.kind === 'clusters';

export async function correctAll(o: Operator): Promise<void> {
  for (const name of o.topology.locations) await o.label(name, { ...LABELS, name });
  if (!isPlaced(o)) return;
  await o.place();
  await o.select({ env: 'prod', name: null });
}

async function remove({ story, app }: Operator): Promise<void> {
  for (const kind of new Set([app.workload ?? app.kind, app.kind])) await story.remove(kind, APP);
  await story.until('a deleted object disappears', () => !story.get(app.kind, APP));
}

export const mistakes: readonly Mistake[] = [
  ['label mistyped', always, (o) => o.label(o.pickLocation(), { env: 'prd' })],
  ['label of an override changed', (o) => o.app === database, (o) => o.label(o.pickLocation(), { size: 'small' })],
  ['all labels removed', isPlaced, unlabelAll],
  ['selector mistyped', isPlaced, (o) => o.keepingPods(() => o.select({ env: 'production' }))],
  ['selector narrowed', isPlaced, narrowSelector],
  ['Placement deleted', isPlaced, (o) => o.keepingPods(() => o.story.remove('Placement', 'default'))],
  ['left and rejoined', isPlaced, rejoin],
  ['site label set', always, (o) => o.keepingPods(() => o.mark('labels', SITE_LABEL, o.pickLocation()))],
  ['annotation mistyped', always, (o) => o.keepingPods(() => o.mark('annotations', HUB_ONLY, 'False'))],
  ['hub-only toggled', always, toggleHubOnly],
  ['namespace relabelled', always, relabelNamespace],
  ['stored by an earlier version', (o) => inSites(o) && o.app === web, storeUnvalidated],
  ['autoscaler deleted', (o) => o.app === web, deleteAutoscaler],
  ['deleted and recreated', always, recreate],
  ['orphaned', (o) => inMembers(o) || o.app === web || o.app === database, orphan],
  ['claim deleted in use', (o) => inSites(o) && o.app === files, deleteUsedClaim],
  ['released', (o) => inMembers(o) && o.app.kind !== o.app.workload, release],
  ['adoption forgotten', (o) => o.app === adopted, (o) => o.mark('annotations', 'troupe.dev/adopt', null)],
  ['fenced', (o) => inMembers(o) && o.app === database, fence],
  ['control plane crash', (o) => o.app !== migration, crash],
];

function unlabelAll(o: Operator): Promise<void> {
  return o.keepingPods(async () => {
    for (const name of o.topology.locations) await o.label(name, { env: null }).then(() => o.story.sleep(1_000));
  });
}

async function narrowSelector(o: Operator): Promise<void> {
  const before = o.running();
  await o.select({ name: o.pickLocation() });
  await o.pause();
  const emptied = o.running().filter((count, index) => count === 0 && before[index]! > 0);
  if (o.app === web) o.story.expect('removals respect maxUnavailable', emptied.length <= 1, true);
}

async function rejoin(o: Operator): Promise<void> {
  const [{ story, topology }, name] = [o, o.pickLocation()];
  await o.keepingPods(() => story.request('DELETE', `${topology.path}/${name}`));
  const labels = story.random.pick([{}, { env: 'prod' }, LABELS]);
  await story.request('POST', topology.path, { ...topology.record, metadata: { name, labels } });
  story.members.find((member) => member.name === name)?.restartAgent();
  await o.pause();
}

async function toggleHubOnly(o: Operator): Promise<void> {
  await o.mark('annotations', HUB_ONLY, 'true');
  await o.settle();
  await o.mark('annotations', HUB_ONLY, null);
}

function relabelNamespace(o: Operator): Promise<void> {
  const value = o.story.random.pick(['true', 'sites', null]);
  return o.keepingPods(() => o.mark('labels', 'troupe.dev/federated', value, `/api/v1/namespaces/${NAMESPACE}`));
}

/** Writes as a controller, whose labels and annotations are not validated. */
function storeUnvalidated(o: Operator): Promise<void> {
  const { story, app } = o;
  const wrong = story.random.pick([{ labels: { [SITE_LABEL]: 'a' } }, { annotations: { [HUB_ONLY]: 'no' } }]);
  const client = story.hub.serving!.controlPlane!.clientFor('earlier-version');
  const patch = { patchType: 'merge', patch: { metadata: wrong }, target: '' } as const;
  return o.keepingPods(() => client.patch(KINDS[app.kind][1], `${NAMESPACE}/${APP}`, patch));
}

async function deleteAutoscaler(o: Operator): Promise<void> {
  const scaleTargetRef = { apiVersion: 'apps/v1', kind: o.app.kind, name: APP };
  await o.story.create('HorizontalPodAutoscaler', APP, { spec: { scaleTargetRef, minReplicas: 2, maxReplicas: 3 } });
  await o.story.sleep(20_000);
  await o.keepingPods(() => o.story.remove('HorizontalPodAutoscaler', APP));
}

async function recreate(o: Operator): Promise<void> {
  o.audit.consent();
  await remove(o);
  if (o.story.random.chance(0.5)) await o.pause();
  await o.app.apply(o.story);
  await o.pause();
}

async function orphan(o: Operator): Promise<void> {
  await o.keepingPods(() => o.attempt('DELETE', ORPHAN));
  await o.app.apply(o.story);
}

/** Follows the manual's steps for taking the deletion back. */
async function deleteUsedClaim(o: Operator): Promise<void> {
  if (!o.running().some(Boolean)) return;
  o.audit.consent();
  o.audit.keep(o.story.hub.all('persistentvolumes'));
  await o.keepingPods(() => o.attempt('DELETE', {}));
  await orphan(o);
}

/** The object that is created afterwards must not take over the released one. */
async function release(o: Operator): Promise<void> {
  const { story, app } = o;
  const works = story.hub
    .all('works.multicluster.x-k8s.io')
    .filter(({ spec }) => spec.source.type === KINDS[app.kind][1]);
  o.audit.release(works.map(({ metadata }) => metadata.namespace!.replace('troupe-member-', '')));
  await o.mark('annotations', 'troupe.dev/release', 'true');
  await story.remove(app.kind, APP);
  await o.pause();
  await app.apply(story);
}

async function fence(o: Operator): Promise<void> {
  const path = `${o.topology.path}/${o.pickLocation()}`;
  await o.mark('annotations', 'troupe.dev/fenced', 'true', path);
  await o.settle();
  await o.mark('annotations', 'troupe.dev/fenced', null, path);
}

function crash(o: Operator): Promise<void> {
  return o.keepingPods(async () => {
    o.story.hub.crash();
    await o.story.until('the control plane restarts', () => o.story.hub.serving);
    await o.story.sleep(15_000);
  });
}
