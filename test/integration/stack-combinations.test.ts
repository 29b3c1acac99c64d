/** Rollbacks combined with stops, profiles, renames and services that run once, on simulated nodes. */
import { onCluster } from '../harness/on-cluster.js';
import { StackCli } from '../harness/stack-cli.js';

const on = await onCluster({ nodes: 1 });

const ONCE = { annotations: { 'simulated.troupe.dev/exit-after': '50ms' } };
const app = (MODE: string, more = {}) => ({ image: 'app:1', environment: { MODE }, ...more });

on('a rollback skips an up that only started services, and repeats none that ran once', async (t, { troupe }) => {
  const [stack, k] = [new StackCli(troupe.kubeconfig), troupe.kubectl.in('started')];
  const deploy = async (mode: string) => {
    await stack.deploy('started', { services: { web: app(mode), seed: app(mode, ONCE) } });
    await k.ok('wait deployment/seed --for jsonpath={.spec.replicas}=0 --timeout 120s');
  };
  for (const mode of ['one', 'two']) await deploy(mode);
  await stack.ok('stop started');
  await deploy('two');
  const { stdout, stderr } = await stack.ok('rollback started');
  t.regex(stdout, /^seed +not run again/m);
  t.notRegex(stdout + stderr, /seed: /);
  for (const name of ['web', 'seed']) t.is(atob((await k.get(`secret env.${name}`)).data.MODE), 'one');
  t.like(await k.get('deployment seed'), {
    metadata: { annotations: { 'stack.troupe.dev/stopped-replicas': '1' } },
    spec: { replicas: 0 },
  });
});
