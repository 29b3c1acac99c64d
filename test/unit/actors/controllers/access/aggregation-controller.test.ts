import test from 'ava';
import { AggregationController } from '../../../../../actors/controllers/access/aggregation-controller.js';
import { startStage } from '../../../../harness/stage/stage.js';
import { Stage } from '../../../../harness/stage/controller-fakes.js';

const TYPE = 'clusterroles.rbac.authorization.k8s.io';

/** Returns one rule for each resource in a list such as `pods,secrets`. */
const rulesFor = (names: string) =>
  names.split(',').map((name) => ({ apiGroups: [''], resources: [name], verbs: ['get'] }));

const aRole = (name: string, names: string, labels: Record<string, string> = {}, more: object = {}) => ({
  apiVersion: 'rbac.authorization.k8s.io/v1',
  kind: 'ClusterRole',
  metadata: { name, labels },
  rules: names ? rulesFor(names) : [],
  ...more,
});

const of = (...selected: string[]) => ({
  aggregationRule: { clusterRoleSelectors: selected.map((key) => ({ matchLabels: { [key]: 'true' } })) },
});

async function start() {
  const stage = new Stage();
  const controller = new AggregationController();
  await stage.start(controller);
  const run = async (...roles: object[]) => {
    for (const role of roles) stage.store.put(TYPE, role);
    await stage.run(controller);
    return (name: string) =>
      stage
        .get(TYPE, undefined, name)
        .rules.map(({ resources }: any) => resources[0])
        .join();
  };
  return { stage, run };
}

test('an aggregated ClusterRole gets the rules of the selected roles, in order and without duplicates', async (t) => {
  const { run } = await start();
  const rules = await run(
    aRole('all', 'old', { x: 'true' }, of('y', 'x')),
    aRole('c', 'pods,nodes', { x: 'true' }),
    aRole('b', 'secrets,pods', { x: 'true' }),
    aRole('z', 'events', { y: 'true' }),
    aRole('other', 'leases'),
  );
  t.is(rules('all'), 'events,secrets,pods,nodes');
});

test('aggregation is transitive, and a change propagates to every aggregated ClusterRole', async (t) => {
  const { run } = await start();
  const rules = await run(
    aRole('admin', '', {}, of('to-admin')),
    aRole('edit', '', { 'to-admin': 'true' }, of('to-edit')),
    aRole('part', 'pods', { 'to-edit': 'true' }),
  );
  t.is(rules('admin'), 'pods');
  await run(aRole('part', 'pods,secrets', { 'to-edit': 'true' }));
  t.is(rules('admin'), 'pods,secrets');
  await run(aRole('part', 'pods'));
  t.is(rules('admin'), '');
});

test('a change to a ClusterRole that no selector matches triggers no reconcile', async (t) => {
  const { stage, run } = await start();
  await run(aRole('all', '', {}, of('x')), aRole('a', 'pods', { x: 'true' }));
  const runs = stage.outcomes.length;
  await run(aRole('b', 'pods'));
  t.is(stage.outcomes.length, runs);
});

for (const moment of ['before the controller writes', 'while its write is on the way'])
  test(`a ClusterRole that is deleted ${moment} is not recreated`, async (t) => {
    const { controlPlane } = await startStage();
    const client = controlPlane.clientFor('test');
    const { stored } = await client.create(TYPE, aRole('sum', '', {}, of('part')));
    const [stage, controller] = [new Stage(), new AggregationController()];
    // The controller's cache never sees the deletion.
    stage.store.put(TYPE, aRole('part', 'pods', { part: 'true' }));
    stage.store.put(TYPE, stored.object);
    await stage.start(controller);
    let deletion = moment.startsWith('before') ? client.delete(TYPE, 'sum') : undefined;
    await deletion;
    const overtaken = client.by((asks) => ({
      async ask(parameters) {
        await (deletion ??= client.delete(TYPE, 'sum'));
        return asks.ask(parameters);
      },
    }));
    await controller.reconcile('sum', overtaken);
    t.is(await client.read(TYPE, 'sum'), undefined);
  });
