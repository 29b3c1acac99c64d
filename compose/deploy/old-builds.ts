/** Deletes the builds that a stack has deployed earlier, except those that a rollback or another workload needs. */
import { ignoring } from '../../client/server-error.js';
import type { KubeObject, Pod } from '../../schemas/meta/object.js';
import { stackOf, toLabelValue } from '../../schemas/stacks/stack-labels.js';
import type { ImageFact, Manifest } from '../convert/conversion.js';
import { repositoryOf } from './build-images.js';
import { listOwnBuilds, releaseBuild } from './build-owners.js';
import { imageOf } from './template-references.js';
import { type Change, earlierWorkloads } from './revisions.js';
import type { RollbackRun } from './roll-back-stack.js';
import { type Kind, WORKLOAD_KINDS } from './stack-api.js';
import { isWorkload, serviceOf } from './stack-objects.js';
import { templateOf } from './stamp-workloads.js';

/** The limit applies to each service. */
const EARLIER_BUILDS_MAX = 2;
const USER_KINDS: readonly Kind[] = [
  ...WORKLOAD_KINDS,
  'ReplicaSet',
  'StatefulSet',
  'CronJob',
  'ReplicationController',
  'ControllerRevision',
  'Pod',
];

function imagesOf(user: KubeObject): (string | undefined)[] {
  // A ControllerRevision may hold anything.
  const workload = user['data'] ?? user['spec']?.jobTemplate ?? user;
  const spec: Partial<Pod['spec']> | undefined = user.kind === 'Pod' ? user['spec'] : workload.spec?.template?.spec;
  return [spec?.containers, spec?.initContainers].flat().map((container) => container?.image);
}

export async function collectOldBuilds(built: ReadonlyMap<string, ImageFact>, run: RollbackRun): Promise<void> {
  const { api, stack, store, docker, reporter } = run;
  // A damaged revision may need any build.
  if (built.size === 0 || store.damage) return;
  const current = [...built.values()].map(({ reference }) => reference);
  const earlier = Map.groupBy(
    store.history.flatMap(({ changes }) => earlierWorkloads(changes)),
    serviceOf,
  );
  const recent = [...earlier.values()].flatMap((versions) =>
    [...new Set(versions.map(imageOf))].filter((image) => !current.includes(image)).slice(0, EARLIER_BUILDS_MAX),
  );
  const builds = await listOwnBuilds([...new Set(current.map(repositoryOf))], run);
  const old = builds.filter(({ image }) => ![...current, ...recent].includes(image));
  if (old.length === 0) return;

  const users = await api.in(undefined).listAll(USER_KINDS).catch(ignoring(403));
  if (!users) return reporter.progress('kept earlier builds, which namespaces that you cannot read may use');
  const isOwn = (one: KubeObject) => one.metadata.namespace === api.namespace && stackOf(one) === toLabelValue(stack);
  const isOwnOldSet = (one: KubeObject) => one.kind === 'ReplicaSet' && one['spec'].replicas === 0 && isOwn(one);
  const isOwnHistory = (one: KubeObject) => isOwnOldSet(one) || (one.kind === 'ControllerRevision' && isOwn(one));
  const used = new Set(users.filter((one) => !isOwnHistory(one)).flatMap(imagesOf));
  const deleted = new Set<string>();
  for (const build of old) if (!used.has(build.image) && (await releaseBuild(build, docker))) deleted.add(build.image);
  if (deleted.size === 0) return;
  reporter.progress(`deleted ${deleted.size} earlier build${deleted.size === 1 ? '' : 's'}`);

  // A version without its image would only take the service down. A pushed image is still in its registry.
  const isLost = (workload: Manifest | KubeObject) =>
    deleted.has(imageOf(workload)) && templateOf(workload).spec!.containers[0]!.imagePullPolicy === 'Never';
  const mark = (change: Change) =>
    change.before && isWorkload(change.before) && isLost(change.before) ? { ...change, isCollected: true } : change;
  await store.save(store.history.map((revision) => ({ ...revision, changes: revision.changes.map(mark) })));
  await Promise.all(users.filter((one) => isOwnOldSet(one) && isLost(one)).map((set) => api.delete(set)));
}
