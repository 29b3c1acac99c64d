import test from 'ava';
import { runTroupe } from '../../harness/cluster/troupe-process.js';
import { PODS, podOf, startSingle } from './defective-cluster.js';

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
