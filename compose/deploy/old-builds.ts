/** Deletes this machine's earlier builds of a stack's images, except those that a rollback or another workload needs. */
import type { KubeObject } from '../../schemas/meta/object.js';
import { stackOf, toLabelValue } from '../../schemas/stacks/stack-labels.js';
import type { ImageFact, Manifest } from '../convert/conversion.js';
import { repositoryOf } from './build-images.js';
import type { Docker } from './docker-command.js';
import { imageOf } from './template-references.js';
import { type Change, earlierWorkloads } from './revisions.js';
import type { RollbackRun } from './roll-back-stack.js';
import { ignoring, type Kind, WORKLOAD_KINDS } from './stack-api.js';
import { isWorkload, serviceOf } from './stack-objects.js';
import { templateOf } from './stamp-workloads.js';

/** The limit applies to each service. */
const EARLIER_BUILDS_MAX = 2;
const USER_KINDS: readonly Kind[] = [...WORKLOAD_KINDS, 'ReplicaSet', 'StatefulSet', 'CronJob'];

function imagesOf(workload: KubeObject): (string | undefined)[] {
  const { containers, initContainers = [] } = templateOf(workload['spec'].jobTemplate ?? workload).spec!;
  return [...containers, ...initContainers].map(({ image }) => image);
}

/** Only a deployment tags an image with its own ID. One with another tag is the latest build, or is kept by the user. */
async function listBuilds(docker: Docker, repository: string): Promise<string[]> {
  const text = await docker.read(['image', 'ls', '--format={{.ID}} {{.Tag}}', '--', repository]);
  const rows = text
    .split('\n')
    .filter(Boolean)
    .map((line) => line.split(' '));
  const builds = [...Map.groupBy(rows, ([id]) => id)].filter(([id, tags]) => tags.every(([, tag]) => tag === id));
  return builds.map(([id]) => `${repository}:${id}`);
}

export async function collectOldBuilds(built: ReadonlyMap<string, ImageFact>, run: RollbackRun): Promise<void> {
  const { api, stack, store, docker, reporter } = run;
  const current = [...built.values()].map(({ reference }) => reference);
  const earlier = Map.groupBy(
    store.history.flatMap(({ changes }) => earlierWorkloads(changes)),
    serviceOf,
  );
  const recent = [...earlier.values()].flatMap((versions) =>
    [...new Set(versions.map(imageOf))].filter((image) => !current.includes(image)).slice(0, EARLIER_BUILDS_MAX),
  );
  const lists = await Promise.all([...new Set(current.map(repositoryOf))].map((name) => listBuilds(docker, name)));
  const old = lists.flat().filter((image) => ![...current, ...recent].includes(image));
  if (old.length === 0) return;

  const users = await api.in(undefined).listAll(USER_KINDS).catch(ignoring(403));
  if (!users) return reporter.progress('kept earlier builds, which namespaces that you cannot read may use');
  const isOwnOldSet = (one: KubeObject) =>
    one.kind === 'ReplicaSet' &&
    one['spec'].replicas === 0 &&
    one.metadata.namespace === api.namespace &&
    stackOf(one) === toLabelValue(stack);
  const used = new Set(users.filter((one) => !isOwnOldSet(one)).flatMap(imagesOf));
  const deleted = new Set<string>();
  // Docker refuses while a container has the image. The next deployment tries again.
  for (const image of old.filter((one) => !used.has(one)))
    await docker.read(['image', 'rm', '--', image]).then(
      () => deleted.add(image),
      () => undefined,
    );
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
