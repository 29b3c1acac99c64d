/** A cluster that enforced no access rules is upgraded by processes that crash, while kube-system is being replaced. */
import { ObjectAsks } from '../../../runtime/writes/object-asks.js';
import { ENFORCED, hasEnforcedAnnotation } from '../../../schemas/kinds/core/enforcement.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { ObjectMigration } from '../../../server/control-plane/object-migration.js';
import { loggerOf, type SimControlPlane } from '../../../simulator/cluster/sim-control-plane.js';
import { ApiClient } from '../api-client.js';
import type { Cluster } from '../cluster.js';
import { runStory } from '../run-story.js';
import type { SeedReport } from '../simulation-kinds.js';

const PROPOSAL = 'kube-system/troupe-proposed-bindings';
const KUBE_SYSTEM = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'kube-system' } };
const CRASH_POINTS = ['step', 'before commit', 'in commit', 'before answer'] as const;
/** Longer than a restart and the migration's first retries. */
const SETTLE_MS = 20_000;

export const runMigrationSimulation = (seed: number): Promise<SeedReport> => runStory(seed, story);

function migrate({ life, store, controlPlane }: SimControlPlane): void {
  const { caches, clients } = controlPlane!;
  const client = clients.clientForMigrations();
  void new ObjectMigration({ clock: life.clock, logger: loggerOf(life), store: store!, caches, client }).start();
}

async function story(cluster: Cluster, count: (fault: string) => void): Promise<void> {
  const { world, auditor } = cluster;
  const [client, random] = [new ApiClient(cluster, 'story'), world.random('story')];
  const stored = (type: string, key: string) =>
    auditor.history.current(type).get(key)?.object as KubeObject | undefined;
  const isAnnotated = () => hasEnforcedAnnotation(stored('namespaces', 'kube-system')!);
  const hasProposal = () => stored('secrets', PROPOSAL) !== undefined;
  /** As a gateway of release 0.3.0 does, which lacks the plugin that keeps the annotation. */
  const removeAnnotation = async () => {
    count('annotation removed');
    const { directory } = cluster.serving!.controlPlane!;
    const patch = { metadata: { annotations: { [ENFORCED.annotation]: null } } };
    const message = { patchType: 'merge', patch, target: '', preconditions: {} } as const;
    const asks = new ObjectAsks({ directory, random, mayRetransmit: false }, 'system');
    await asks.write('namespaces', 'kube-system', 'patch', message, {});
  };
  const replaceKubeSystem = async () => {
    const answer = await client.request('PUT', '/api/v1/namespaces/kube-system', KUBE_SYSTEM);
    return answer.kind === 'answered' && answer.code === 200 ? answer.body : undefined;
  };

  cluster.begin();
  await client.sleep(SETTLE_MS);
  await removeAnnotation();
  let crashes = random.between(0, 4);
  cluster.onServing = (process) => {
    const point = random.pick(CRASH_POINTS);
    if (crashes-- > 0) {
      count('crash in a migration');
      cluster.arm(point, random.between(1, point === 'step' ? 40 : 2));
    }
    migrate(process);
  };
  cluster.crash();
  for (const untilMs = world.elapsedMs + 3 * SETTLE_MS; world.elapsedMs < untilMs;) {
    await client.sleep(random.between(1, 2_000));
    await replaceKubeSystem();
    if (isAnnotated() && !hasProposal())
      world.broken('a cluster that was open gets a proposal', 'it is only annotated');
  }
  crashes = 0;
  cluster.disarm();
  await client.sleep(SETTLE_MS);
  if (!isAnnotated() || !hasProposal()) world.broken('a migration is finished after crashes', 'it is not');
  if (!hasEnforcedAnnotation((await replaceKubeSystem())!))
    world.broken('a replace keeps the annotation', 'it is gone');

  await client.request('DELETE', '/api/v1/namespaces/kube-system/secrets/troupe-proposed-bindings');
  await removeAnnotation();
  if (random.chance(0.5)) cluster.crash();
  await client.sleep(SETTLE_MS);
  if (!isAnnotated()) world.broken('a removed annotation is restored', 'it is still missing');
  if (hasProposal()) world.broken('a recorded step does not run again', 'the deleted proposal is back');
}
