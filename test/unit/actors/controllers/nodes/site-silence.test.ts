import test from 'ava';
import { NodeLifecycleController } from '../../../../../actors/controllers/nodes/node-lifecycle-controller.js';
import { SilentNodes } from '../../../../../actors/controllers/nodes/silent-nodes.js';
import { type SiteSpec, siteSettings } from '../../../../../schemas/sites/site.js';
import { heartbeatIntervalMs } from '../../../../../schemas/sites/site-timing.js';
import { Stage } from '../../../../harness/stage/controller-fakes.js';

/** Watches one node in a site, which sends no heartbeats. It answers probes that wait at least `roundTripMs`. */
async function watchNode(spec: SiteSpec, roundTripMs = Number.POSITIVE_INFINITY) {
  const stage = new Stage();
  const probes: number[] = [];
  let seenMs: number | undefined;
  const heartbeats = {
    connectedSinceMs: stage.clock.monotonic(),
    lastSeen: () => seenMs,
    async confirmSilent(nodes: readonly string[], pingMs = 1_000) {
      probes.push(pingMs);
      if (pingMs < roundTripMs) return new Set(nodes);
      seenMs = stage.clock.monotonic();
      return new Set<string>();
    },
  };
  const sites = { load: async () => undefined, get: () => siteSettings('shop', spec) };
  const controller = new NodeLifecycleController(heartbeats, new SilentNodes(), undefined, sites as never);
  const status = { conditions: [{ type: 'Ready', status: 'True' }] };
  stage.store.put('nodes', { apiVersion: 'v1', kind: 'Node', metadata: { name: 'n1' }, spec: {}, status });
  await stage.start(controller);
  await stage.run(controller);
  const readinessAfter = async (seconds: number) => {
    for (let i = 0; i < seconds; i += 5) {
      stage.clock.jump(5_000);
      stage.queue.add('*');
      await stage.run(controller);
    }
    return stage.get('nodes', undefined, 'n1').status.conditions[0].status;
  };
  return { readinessAfter, probes };
}

test('a node in a site is not probed within its interval, and is silent after two intervals and the grace period', async (t) => {
  const { readinessAfter, probes } = await watchNode({ heartbeatSeconds: 60 });
  t.is(await readinessAfter(65), 'True');
  t.deepEqual(probes, []);
  t.is(await readinessAfter(75), 'True');
  t.is(await readinessAfter(5), 'Unknown');
  probes.length = 0;
  t.is(await readinessAfter(600), 'Unknown');
  t.is(probes.length, 10);
});

test('a node in a site stays Ready while it answers probes over a long round trip', async (t) => {
  const { readinessAfter } = await watchNode({ heartbeatSeconds: 60 }, 3_000);
  t.is(await readinessAfter(600), 'True');
});

test('shortening the interval restarts the grace period', async (t) => {
  const spec = { heartbeatSeconds: 600 };
  const { readinessAfter } = await watchNode(spec);
  await readinessAfter(500);
  spec.heartbeatSeconds = 10;
  t.is(await readinessAfter(40), 'True');
  t.is(await readinessAfter(10), 'Unknown');
});

test('under Replace and Stop, at least four heartbeats fit into the delay', (t) => {
  const intervalOf = (disconnection: NonNullable<SiteSpec['disconnection']>) =>
    heartbeatIntervalMs(siteSettings('shop', { disconnection }));
  t.is(intervalOf({ policy: 'Keep', afterSeconds: 60 }), 60_000);
  t.is(intervalOf({ policy: 'Stop', afterSeconds: 60 }), 15_000);
  t.is(intervalOf({ policy: 'Replace' }), 60_000);
});
