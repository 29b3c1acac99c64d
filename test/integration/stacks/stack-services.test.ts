/** What the cluster decides about a stack's services, on simulated nodes. */
import { onCluster } from '../../harness/cluster/on-cluster.js';
import { StackCli } from '../../harness/cluster/stack-cli.js';
import { until } from '../../harness/deadlines.js';

const on = await onCluster({ nodes: 2 });

on('a service without restart runs once for each deployment, although no command waits', async (t, { troupe }) => {
  const [stack, k] = [new StackCli(troupe.kubeconfig), troupe.kubectl.in('once')];
  const seed = { image: 'app:1', scale: 2, annotations: { 'simulated.troupe.dev/exit-after': '1s' } };
  const stopped = () =>
    until(
      () => k.get('deployment seed'),
      ({ spec }) => spec.replicas === 0,
    );
  await stack.deploy('--detach once', { services: { seed } });
  const { metadata } = await stopped();
  t.is(metadata.annotations['stack.troupe.dev/stopped-replicas'], '2');
  await stack.deploy('--detach once', { services: { seed } });
  const { generation } = (await stopped()).metadata;
  t.true(generation > metadata.generation);
});

on('a change of restart reaches the running pod', async (t, { troupe }) => {
  const [stack, k] = [new StackCli(troupe.kubeconfig), troupe.kubectl.in('policy')];
  await stack.deploy('policy', { services: { web: { image: 'app:1' } } });
  const { uid } = (await k.get('pods')).items[0].metadata;
  await stack.deploy('policy', { services: { web: { image: 'app:1', restart: 'always' } } });
  t.like((await k.get('pods')).items[0].metadata, { uid, annotations: { 'stack.troupe.dev/run-once': 'false' } });
});

on('a quota without room for stable addresses costs a warning', async (t, { troupe, k, namespace }) => {
  await k.ok('create quota few --hard services=1');
  await until(
    () => k.get('quota few'),
    ({ status }) => status?.used !== undefined,
  );
  for (const image of ['app:1', 'app:2']) {
    const { stderr } = await new StackCli(troupe.kubeconfig).ok(`deploy -c - -n ${namespace} few`, {
      services: { web: { image } },
    });
    t.regex(stderr, /web gets a new address with each update: .*exceeded quota/);
  }
});
