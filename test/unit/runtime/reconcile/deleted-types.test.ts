import test from 'ava';
import { silentLogger } from '../../../../runtime/process/logger.js';
import { SystemTurn } from '../../../../runtime/process/turn.js';
import { type ControllerContext, done } from '../../../../runtime/reconcile/controller.js';
import { type ControllerDependencies, ControllerRunner } from '../../../../runtime/reconcile/controller-runner.js';
import { NamespaceShard } from '../../../../runtime/reconcile/namespace-shard.js';
import { LiveViews } from '../../../../runtime/views/live-views.js';
import { TypeCaches } from '../../../../runtime/views/type-caches.js';
import { kindByType } from '../../../../schemas/kind-registry.js';
import { FeedStage } from '../views/feed-stage.js';

const stopsWatches = test.macro(async (t, method: 'watch' | 'watchChanges', shard: NamespaceShard | undefined) => {
  const { store, clock } = new FeedStage();
  const defined = new Set(['configmaps', 'secrets']);
  const lookUp = (type: string) => (defined.has(type) ? kindByType(type) : undefined);
  const caches = new TypeCaches(lookUp, store, clock, { soleWriter: true });
  const views = new LiveViews(caches);
  let context!: ControllerContext;
  const deps: Partial<ControllerDependencies> = {
    caches,
    views,
    clock,
    shard,
    turn: new SystemTurn(),
    logger: silentLogger,
  };
  const runner = new ControllerRunner(
    { name: 'test', concurrency: 1, start: async (given) => void (context = given), reconcile: async () => done },
    deps as ControllerDependencies,
  );
  await runner.start();
  const stopped: string[] = [];
  const watch = async (type: string, name: string) => {
    const spec = { type, project: () => name };
    (await views.of(spec)).onChange = () => () => stopped.push(name);
    context[method](await context.views.of(spec), () => []);
  };
  await watch('secrets', 'updated');
  await watch('configmaps', 'deleted');
  caches.handleRedefinition('secrets');
  defined.delete('configmaps');
  caches.handleRedefinition('configmaps');
  defined.add('configmaps');
  await watch('configmaps', 'recreated');
  t.deepEqual(stopped, ['deleted']);
  runner.stop();
  t.deepEqual(stopped, ['deleted', 'updated', 'recreated']);
});

test('a new watch stops those of deleted types, and no others', stopsWatches, 'watch', undefined);
test('a shard stops its watches of deleted types', stopsWatches, 'watchChanges', new NamespaceShard(0, 2));
