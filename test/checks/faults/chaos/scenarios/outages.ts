/**
 * NATS and Redis are each down for 30 s. Running pods must not be affected, and everything must resume by itself. `npm
 * run check -- chaos-away`.
 */
import { isDeepStrictEqual } from 'node:util';
import { setTimeout as pause } from 'node:timers/promises';
import { succeeded } from '../../../../harness/cluster/api-client.js';
import { aDeployment } from '../../../../harness/fixtures/a-workload.js';
import type { RunScene } from '../chaos-run.js';
import type { Answer } from '../../../../harness/cluster/api-client.js';
import { podsPath, readyPods } from '../../../../harness/cluster/ready-pods.js';
import { tainted } from './silence.js';
import { type Scenario, usualSize, usualTraffic } from './scenario.js';

const pods = 60;
const askEveryMs = 1_000;
/**
 * Requests in flight when the server went down may be slow. After this time, callers get a response immediately or
 * within the same time.
 */
const afterMs = 12_000;

export function outages(awayMs: number): Scenario {
  return {
    about: `NATS and Redis are down for ${awayMs / 1_000} s each: pods and nodes do not change, cached reads succeed, other requests get 503 with Retry-After`,
    size: usualSize,
    traffic: usualTraffic,
    async act(scene) {
      await succeeded(() =>
        scene.traffic.own.request(
          'POST',
          '/apis/apps/v1/namespaces/default/deployments',
          aDeployment('web', { replicas: pods }),
        ),
      );
      const before = await readyPods(scene.traffic.own, pods);
      for (const server of ['NATS', 'Redis'] as const) {
        await without(scene, server, awayMs);
        const after = await readyPods(scene.traffic.own, pods);
        scene.verdict.saw('existing pods');
        if (!isDeepStrictEqual(after, before)) scene.verdict.broken('no pod is affected', differences(before, after));
        const lost = await tainted(scene);
        if (lost.size > 0) scene.verdict.broken('no node is tainted', [...lost].join(', '));
      }
    },
  };
}

async function without(scene: RunScene, server: 'NATS' | 'Redis', awayMs: number): Promise<void> {
  const { cluster, diary, beacons, census } = scene;
  await diary.during(`${server} is killed and stays down for ${awayMs / 1_000} s`, async () => {
    await (server === 'NATS' ? cluster.nats.kill() : cluster.redis.kill());
    const goneMs = Date.now();
    const asked: Promise<void>[] = [];
    for (; Date.now() - goneMs < awayMs; await pause(askEveryMs))
      asked.push(ask(scene, server, Date.now() - goneMs < afterMs));
    await (server === 'NATS' ? cluster.nats.startAgain() : cluster.redis.start());
    const times = await Promise.all([census.untilOwned(), beacons.touch()]);
    diary.recovered(`a ${server} outage (timed from its restart)`, Math.max(...times));
    await Promise.all(asked);
  });
}

/** Sends a cached read and, unless `isEarly`, a consistent read during the outage. */
async function ask({ traffic, verdict }: RunScene, server: string, isEarly: boolean): Promise<void> {
  const old = await traffic.own.request('GET', `${podsPath}?resourceVersion=0`);
  verdict.saw(`cached reads without ${server}`);
  if (old.kind !== 'answered' || old.code !== 200)
    verdict.broken('cached reads succeed', `without ${server}: ${told(old)}`);
  else if (old.body.items.length < pods)
    verdict.broken('cached reads succeed', `without ${server}: ${old.body.items.length} pods`);
  if (isEarly) return;
  const now = await traffic.own.request('GET', podsPath);
  if (server === 'NATS') {
    verdict.saw('consistent reads without NATS');
    if (now.kind !== 'answered' || now.code !== 200) verdict.broken('consistent reads succeed without NATS', told(now));
    return;
  }
  verdict.saw('reads rejected without Redis');
  // Redis may have come back during the request.
  if (now.kind !== 'answered' || (now.code !== 200 && (now.code !== 503 || !now.retryAfter)))
    verdict.broken('without Redis, responses are 503 with Retry-After', told(now));
}

const told = (answer: Answer): string =>
  answer.kind === 'answered'
    ? `${answer.code} ${answer.body?.message ?? ''}, Retry-After ${answer.retryAfter}`
    : `${answer.kind}: ${answer.why}`;

function differences(before: Record<string, unknown>, after: Record<string, unknown>): string {
  const names = new Set([...Object.keys(before), ...Object.keys(after)]);
  const changed = [...names].filter((name) => !isDeepStrictEqual(before[name], after[name]));
  return changed
    .slice(0, 10)
    .map((name) => `${name}: ${JSON.stringify(before[name])} → ${JSON.stringify(after[name])}`)
    .join('; ');
}
