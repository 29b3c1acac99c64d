/**
 * Moves types between two Redis servers under load, while something is killed: `npm run check -- chaos-store-moves`.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as pause } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { succeeded } from '../../../../harness/cluster/api-client.js';
import { aDeployment } from '../../../../harness/fixtures/a-workload.js';
import { eventually } from '../../../../harness/deadlines.js';
import { RedisServer } from '../../../../harness/cluster/redis-server.js';
import { runTroupe, troupeEntryPoint } from '../../../../harness/cluster/troupe-process.js';
import type { RunScene } from '../chaos-run.js';
import { clusterName } from '../cluster/chaos-cluster.js';
import { faultNamed } from '../faults/faults.js';
import { readyPods } from '../../../../harness/cluster/ready-pods.js';
import { type Scenario, usualSize, usualTraffic } from './scenario.js';

const PODS = 12;
const VICTIMS = ['command', 'second', 'home', 'host', 'gateway', 'nothing'] as const;
const DEPLOYMENTS = '/apis/apps/v1/namespaces/default/deployments';

export function storeMoves(rounds: number): Scenario {
  return {
    about: `${rounds} times, ConfigMaps and pods move between two Redis servers, with kill -9 of the command, either server, a host or a gateway`,
    size: usualSize,
    traffic: usualTraffic,
    async act(scene) {
      const { cluster, traffic, verdict } = scene;
      const second = await RedisServer.start();
      cluster.addedRedis.push(second);
      await runTroupe(storeCommand(scene, 'add', 'second', second.url));
      await succeeded(() => traffic.own.request('POST', DEPLOYMENTS, aDeployment('web', { replicas: PODS })));
      const before = await readyPods(traffic.own, PODS);
      for (let round = 0; round < rounds; round++) {
        // Shifted after each pass, so that every victim is killed in both directions.
        const victim = VICTIMS[(round + Math.floor(round / VICTIMS.length)) % VICTIMS.length]!;
        for (const type of ['configmaps', 'pods'])
          await moveWithKill(scene, type, round % 2 === 0 ? 'second' : 'home', victim);
      }
      verdict.saw('existing pods');
      if (!isDeepStrictEqual(await readyPods(traffic.own, PODS), before))
        verdict.broken('no pod is affected', 'a pod was replaced, moved or restarted');
    },
  };
}

function storeCommand({ cluster }: RunScene, ...words: readonly string[]): string[] {
  return ['store', ...words, '--store', cluster.storeUrl, '--cluster', clusterName];
}

async function moveWithKill(scene: RunScene, type: string, to: string, victim: (typeof VICTIMS)[number]) {
  const { cluster, census, beacons, diary, random } = scene;
  const words = storeCommand(scene, 'move', type, '--to', to);
  await diary.during(`${type} move, with kill -9 of ${victim}`, async () => {
    const command = spawn(process.execPath, [troupeEntryPoint, ...words], { stdio: ['ignore', 'pipe', 'pipe'] });
    const exited = once(command, 'close');
    // The command prints its first line when it begins to copy.
    await Promise.race([once(command.stdout, 'data'), once(command.stderr, 'data'), exited]);
    await pause(random.between(0, 150));
    if (victim === 'command') command.kill('SIGKILL');
    else if (victim === 'second') await cluster.addedRedis[0]!.restart();
    else if (victim === 'home') await cluster.redis.restart();
    else if (victim !== 'nothing') await faultNamed(`kill-${victim}`).act(scene);
    const [code] = await exited;
    scene.verdict.saw(code === 0 ? 'completed moves' : 'interrupted moves');
    await repeatUntilDone(words);
    diary.recovered('a move (timed from its end)', Math.max(await census.untilOwned(), await beacons.touch()));
  });
}

async function repeatUntilDone(words: readonly string[]): Promise<void> {
  await eventually(() => runTroupe(words), { withinMs: 240_000, everyMs: 500 });
}
