import test from 'ava';
import type { ActorList } from '../../../schemas/chaos/actors-api.js';
import { runTroupe } from '../../harness/cluster/troupe-process.js';
import { PODS, podOf, startSeparateNode, startSingle } from './defective-cluster.js';

test.serial('an exception or an endless chain of steps in the agent is attributed to its pod', async (t) => {
  const cluster = await startSingle(t, { flags: ['--stall-limit', '1s'] });
  for (const kind of ['exception', 'steps']) {
    await cluster.create(PODS, podOf(kind, `agent.${kind}`));
    await cluster.isSetAside(kind);
  }
  t.deepEqual(
    [...new Set(cluster.restarts)],
    ['the node agent crashed on "default/exception"', 'the node agent stalled on "default/steps"'],
  );
});

test.serial('a separate agent is listed with its stalls and kills, and as down once it has stopped', async (t) => {
  const cluster = await startSeparateNode(t);
  const find = async () => ((await cluster.send('GET', '/troupe/v1/actors?search=node-agent/')) as ActorList).actors[0];
  const restartedAfter = (cause: string) =>
    cluster.until(cause, async () => {
      const agent = await find();
      return agent?.lastError === cause && !agent.isDown ? agent : undefined;
    });
  const run = (...args: string[]) => runTroupe([...args, '--kubeconfig', cluster.kubeconfig]);
  await cluster.create(PODS, podOf('steps', 'agent.steps'));
  await cluster.until('stalled', async () => cluster.restarts[0]);
  t.is(cluster.restarts[0], 'the node agent stalled on "default/steps"');
  await cluster.send('DELETE', `${PODS}/steps?gracePeriodSeconds=0`);
  const { address } = await restartedAfter('stalled on default/steps');
  await cluster.deploy('web');
  t.regex((await run('chaos', 'kill', 'actor', 'node-agent/*')).stdout, /node-agent\/node-1 killed/);
  const { restarts } = await restartedAfter('killed by an operator');
  t.is(restarts, cluster.restarts.length + 1);
  t.regex((await run('actors')).stdout, /^node-agent\/node-1 +running +\d+ +killed by an operator$/m);
  await cluster.all.nodes[0]!.stop();
  await t.throwsAsync(run('chaos', 'kill', 'actor', address), {
    message: /cannot kill .*: it is not (connected|running)/,
  });
  t.regex((await run('actors', 'show', address)).stdout, /Running: +no\n[^]*Last error: +unreachable/);
});

test.serial('`up --detach` says that the controllers stay off, and returns although a start stalls', async (t) => {
  const cluster = await startSingle(t, { flags: ['--no-controllers'] });
  const { troupe } = cluster;
  const run = async (...args: string[]) =>
    (await runTroupe([...args, '--data', troupe.dataDirectory], troupe.owner)).stderr;
  t.teardown(async () => void (await run('down')));
  t.regex(await run('up', '--detach'), /controllers are still off/);
  await cluster.create('/api/v1/namespaces/default/serviceaccounts', { metadata: { name: 'default' } });
  await cluster.create(PODS, podOf('bad', 'view.loop'));
  await troupe.stop();
  t.regex(await run('up', '--detach', '--stall-limit', '1s'), /restarting.*running in the background/s);
  await cluster.isSetAside('bad');
});
