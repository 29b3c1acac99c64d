import test from 'ava';
import { recordSkippedItems } from '../../../harness/stage/skipped-items.js';
import { silentLogger } from '../../../../runtime/process/logger.js';
import { SystemRandom } from '../../../../runtime/process/random.js';
import { SystemTurn } from '../../../../runtime/process/turn.js';
import { type Controller, done } from '../../../../runtime/reconcile/controller.js';
import { ControllerRunner } from '../../../../runtime/reconcile/controller-runner.js';
import { LiveViews } from '../../../../runtime/views/live-views.js';
import { namespaces } from '../../../harness/stage/stage.js';
import { startLinkStage } from '../../actors/node-links/link-stage.js';

const aMap = (namespace: string, name: string) => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { namespace, name },
});

test.serial('a controller pauses only in the namespace of an unreadable object, until that is deleted', async (t) => {
  recordSkippedItems(t);
  const stage = await startLinkStage({ nodes: [] });
  const { controlPlane, clock } = stage;
  await controlPlane.ensure([...namespaces('a', 'b'), aMap('a', 'bad'), aMap('a', 'web'), aMap('b', 'web')]);
  const runs: string[] = [];
  const controller: Controller = {
    name: 'test',
    concurrency: 1,
    async start({ views, watch }) {
      const view = await views.of({
        type: 'configmaps',
        project(_, key) {
          if (key === 'a/bad') throw new Error('malformed');
          return key;
        },
      });
      watch(view, (key) => [`configmaps|${key}`, key]);
    },
    async reconcile(key) {
      runs.push(key);
      return done;
    },
  };
  const { caches } = controlPlane;
  const client = controlPlane.clientFor('test');
  const runner = new ControllerRunner(controller, {
    clientFor: () => client,
    caches,
    views: new LiveViews(caches),
    events: { record() {} },
    clock,
    random: new SystemRandom(),
    turn: new SystemTurn(),
    logger: silentLogger,
  });
  await runner.start();
  await stage.until(() => runs.length > 1);
  t.deepEqual(
    [runs, runner.lastError],
    [['configmaps|b/web', 'b/web'], 'a/web: cannot read configmaps a/bad: malformed'],
  );
  await client.delete('configmaps', 'a/bad');
  await stage.until(() => runs.includes('a/web'));
});

test.serial("a cache's listener that throws neither fails the write nor hides it from other listeners", async (t) => {
  const skipped = recordSkippedItems(t);
  const { controlPlane } = await startLinkStage({ nodes: [] });
  const cache = await controlPlane.caches.of('configmaps');
  const heard: string[] = [];
  cache.subscribe(() => {
    throw new Error('defect');
  });
  cache.subscribe((changes) => heard.push(changes[0]!.key));
  await controlPlane.clientFor('test').create('configmaps', aMap('default', 'web'));
  t.deepEqual([heard, [...skipped]], [['default/web'], ['cache-listener: configmaps/default/web']]);
});
