/**
 * Upgrades from the last release, goes back and upgrades again. Then a host is
 * killed at each step of building the index of pods: `npm run check -- chaos-indexes`.
 */
import { membersOf } from '../../../../../runtime/snapshots/redis/index-members.js';
import { typeTag } from '../../../../../runtime/snapshots/redis/redis-keys.js';
import type { StoredSnapshot } from '../../../../../runtime/snapshots/snapshot-store.js';
import { keyOfObject, type Pod } from '../../../../../schemas/meta/object.js';
import { buildOf } from '../../../../harness/checkout.js';
import { succeeded } from '../../../../harness/cluster/api-client.js';
import { waitFor } from '../../../../harness/deadlines.js';
import type { RunScene } from '../chaos-run.js';
import { clusterName } from '../cluster/chaos-cluster.js';
import { unitEntryPointIn } from '../cluster/older-installation.js';
import { faultNamed } from '../faults/faults.js';
import { createDeployments, scaleDeployments, untilReady } from './reshard.js';
import { type Scenario, usualSize, usualTraffic } from './scenario.js';
import { ownProgram, roll } from './upgrade.js';

const TAG = typeTag(clusterName, 'pods');
const [INDEX, STATE] = [`${TAG}:index`, `${TAG}:index-state`];
const MARK_AS_BUILDING = "redis.call('HSET', KEYS[2], 'build', redis.call('HGET', KEYS[2], 'at'))";

/** A build takes milliseconds, so these scripts return the index to what a host leaves if it dies at each step. */
const STEPS = {
  'before it begins': "redis.call('DEL', KEYS[2])",
  'before it has members': `${MARK_AS_BUILDING}; redis.call('DEL', KEYS[1]); redis.call('HSET', KEYS[2], 'size', 0)`,
  'before it is marked as complete': MARK_AS_BUILDING,
};

/** `from` is a commit, or a directory that contains a build. */
export function indexes(from: string, say: (text: string) => void): Scenario {
  const root = buildOf(from, say);
  return {
    about: `an upgrade from ${from}, a rollback, a second upgrade, and kill -9 of a host at each step of building an index`,
    size: { ...usualSize, agents: 1, nodesPerAgent: 6, olderRoot: root },
    traffic: usualTraffic,
    async act(scene) {
      let replicas = 0;
      const grow = async (): Promise<void> => {
        await scaleDeployments(scene, ++replicas);
        await untilReady(scene, replicas);
      };
      await createDeployments(scene);
      for (const program of [ownProgram, unitEntryPointIn(root), ownProgram]) {
        await grow();
        await roll(scene, program === ownProgram ? 'upgraded' : 'rolled back', program);
        if (program === ownProgram) await checkIndex(scene);
      }
      for (const [step, script] of Object.entries(STEPS)) {
        scene.diary.tell(`the build of the index stops ${step}`);
        await scene.cluster.redis.control.eval(script, 2, INDEX, STATE);
        await Promise.all([grow(), faultNamed('kill-host').act(scene)]);
        await checkIndex(scene);
      }
    },
  };
}

/** No pod may be changing. */
async function checkIndex({ cluster, traffic, verdict }: RunScene): Promise<void> {
  const { control } = cluster.redis;
  const isComplete = async (): Promise<boolean> => {
    const [state, meta] = await Promise.all([control.hgetall(STATE), control.hmget(`${TAG}:meta`, 'gen', 'rev')]);
    return state['build'] === '' && state['at'] === meta.join(' ');
  };
  await waitFor(isComplete, 'the index of pods is complete', { everyMs: 500 });
  const pods: Pod[] = (await succeeded(() => traffic.client(0).request('GET', '/api/v1/pods'))).body.items;
  const found = new Set(await control.zrange(INDEX, '0', '-1'));
  const missing = pods.flatMap((pod) => membersOf('pods', snapshotOf(pod))).filter((member) => !found.has(member));
  const size = Number(await control.hget(STATE, 'size'));
  verdict.saw('a complete index');
  if (missing.length > 0 || size !== pods.length)
    verdict.broken(
      'a complete index has every pod',
      `it counts ${size} of ${pods.length}, and lacks [${missing.join()}]`,
    );
}

function snapshotOf(pod: Pod): StoredSnapshot {
  return { key: keyOfObject(pod), bytes: Buffer.from(JSON.stringify(pod)), slot: 0, revision: 0, storeGeneration: 0 };
}
