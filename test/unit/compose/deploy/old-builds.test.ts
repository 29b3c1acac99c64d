import test from 'ava';
import { type ClusterClient, ServerError } from '../../../../client/cluster-client.js';
import { tagOwnBuilds } from '../../../../compose/deploy/build-owners.js';
import { collectOldBuilds } from '../../../../compose/deploy/old-builds.js';
import type { RollbackRun } from '../../../../compose/deploy/roll-back-stack.js';
import { StackApi } from '../../../../compose/deploy/stack-api.js';

/** The images of one repository. */
class FakeEngine {
  /** The ID of each tag. */
  readonly tags = new Map<string, string>();
  /** The ID of an image that a container has. */
  busy: string | undefined;

  get ids(): string[] {
    return [...new Set(this.tags.values())].sort();
  }

  async read(words: readonly string[]): Promise<string> {
    const [first = '', second = ''] = words.slice(words.indexOf('--') + 1).map((name) => name.replace('web:', ''));
    if (words[1] === 'ls') return [...this.tags].map(([tag, id]) => `${id} ${tag}\n`).join('');
    const id = this.tags.get(first)!;
    const isLastTag = [...this.tags.values()].filter((one) => one === id).length === 1;
    if (words[0] === 'tag') this.tags.set(second, id);
    else if (isLastTag && id === this.busy) throw new Error('a container uses the image');
    else this.tags.delete(first);
    return '';
  }
}

interface Cluster {
  readonly uid?: string;
  /** By the plural of their kind. */
  readonly objects?: Readonly<Record<string, readonly object[]>>;
  readonly isRestricted?: boolean;
  readonly damage?: string;
}

/** The history is empty, so no build is kept for a rollback. */
async function deploy(docker: FakeEngine, id: string, cluster: Cluster = {}): Promise<void> {
  const json = async (_method: string, path: string): Promise<object> => {
    if (path.endsWith('/namespaces/shop')) return { metadata: { uid: cluster.uid ?? 'first' } };
    if (cluster.isRestricted) throw new ServerError({ code: 403, reason: 'Forbidden', message: 'forbidden' } as never);
    return { items: cluster.objects?.[path.split('/').at(-1)!] ?? [] };
  };
  const api = new StackApi({ json } as unknown as ClusterClient, 'shop');
  const store = { history: [], damage: cluster.damage, async save() {} };
  const run = { api, stack: 'shop', docker, store, reporter: { progress() {} } } as unknown as RollbackRun;
  const built = new Map([['web', { reference: `web:${id}` } as never]]);
  docker.tags.set(id, id).set('latest', id);
  await tagOwnBuilds(built, run);
  await collectOldBuilds(built, run);
}

async function idsAfterUpdate(cluster: Cluster): Promise<string[]> {
  const engine = new FakeEngine();
  for (const id of ['a', 'b']) await deploy(engine, id, cluster);
  return engine.ids;
}

test('no build is deleted by an account that cannot see who else uses it', async (t) => {
  t.deepEqual(await idsAfterUpdate({}), ['b']);
  t.deepEqual(await idsAfterUpdate({ isRestricted: true }), ['a', 'b']);
});

test('no build is deleted while a revision is damaged', async (t) => {
  t.deepEqual(await idsAfterUpdate({ damage: 'revision 1 is damaged' }), ['a', 'b']);
});

test("a build stays while a pod, a workload or another workload's history names it", async (t) => {
  const metadata = { namespace: 'other' };
  const pod = { spec: { containers: [{ image: 'web:a' }] } };
  const workload = { spec: { template: pod } };
  const users = {
    pods: pod,
    replicationcontrollers: workload,
    cronjobs: { spec: { jobTemplate: workload } },
    controllerrevisions: { data: workload },
  };
  for (const [plural, user] of Object.entries(users))
    t.deepEqual(await idsAfterUpdate({ objects: { [plural]: [{ metadata, ...user }] } }), ['a', 'b'], plural);
  t.deepEqual(await idsAfterUpdate({ objects: { controllerrevisions: [{ metadata, data: { spec: 1 } }] } }), ['b']);
});

test('a build that two clusters have deployed is deleted by the last one that leaves it', async (t) => {
  const engine = new FakeEngine();
  await deploy(engine, 'a', { uid: 'second' });
  for (const id of ['a', 'b']) await deploy(engine, id);
  t.is(engine.tags.get('a'), 'a');
  await deploy(engine, 'c', { uid: 'second' });
  t.deepEqual(engine.ids, ['b', 'c']);
});

test('the builds of earlier releases and those that the user has tagged stay', async (t) => {
  const engine = new FakeEngine();
  await deploy(engine, 'b');
  engine.tags.set('a', 'a').set('stable', 'b');
  await deploy(engine, 'c');
  t.deepEqual(engine.ids, ['a', 'b', 'c']);
});

test('a build that a container still has is deleted by a later deployment', async (t) => {
  const engine = new FakeEngine();
  engine.busy = 'a';
  for (const id of ['a', 'b']) await deploy(engine, id);
  t.deepEqual(engine.ids, ['a', 'b']);
  engine.busy = undefined;
  await deploy(engine, 'b');
  t.deepEqual(engine.ids, ['b']);
});
