import { readFileSync, writeFileSync } from 'node:fs';
import type { ExecutionContext } from 'ava';
import { lossesOf } from './changes.js';
import { ClaimWithPod } from '../harness/releases/claim-with-pod.js';
import { objectsOf } from '../harness/releases/release.js';
import type { ReleaseMachine } from '../harness/releases/release-machine.js';
import { replay } from '../harness/releases/replay.js';

const COMPOSE_FILE = '/var/lib/shop/compose.yaml';

replay(
  'stack',
  'stacks keep their data and revisions, and logs and the trash are readable',
  async (t, machine, release) => {
    const cluster = await machine.up('troupe', '--runtime docker');
    const inService = (script: string) => cluster.eventually('stack exec shop db sh -c', `${script} 2>&1 || :`);
    t.is(await inService('cat /data/orders /cache/orders'), 'named\nimage\n');
    t.deepEqual(lossesOf(objectsOf(release, 'stack'), await cluster.objects()), []);

    const orders = Array.from({ length: 500 }, (_, index) => `[report app] order ${index + 1}\n`);
    t.is(await cluster.troupe('logs report --since 3d --stream stdout'), orders.join(''));
    t.is(await cluster.troupe('logs -l app=report --since 3d --grep café'), '[report app] café is closed\n');
    t.regex(await cluster.troupe('logs --events pod/report --since 3d'), /Started/);

    await cluster.troupe(`stack deploy -c ${COMPOSE_FILE}`);
    t.is(await inService('cat /data/orders /cache/orders'), 'named\nimage\n');

    const file = machine.lab.fileIn(COMPOSE_FILE);
    writeFileSync(file, readFileSync(file, 'utf8').replace('MODE: first', 'MODE: second'));
    await cluster.troupe(`stack deploy -c ${COMPOSE_FILE}`);
    t.is(await inService('echo $MODE; cat /data/orders /cache/orders'), 'second\nnamed\nimage\n');

    // For 25f69c8, the first deployment was a change too: its own template had no claim for the image's VOLUME.
    const changes = release === '25f69c8' ? 2 : 1;
    await inService('echo later >> /cache/orders');
    for (let i = 0; i < changes; i++) {
      await cluster.troupe('stack rollback --yes shop');
      t.is(await inService('echo $MODE; cat /data/orders /cache/orders'), 'first\nnamed\nimage\nlater\n');
    }

    // That release had neither revisions nor a trash.
    if (release !== '25f69c8') await Promise.all([assertRollsBack(t, cluster), assertUndeletes(t, cluster)]);
  },
);

async function assertRollsBack(t: ExecutionContext, cluster: ReleaseMachine): Promise<void> {
  const readEdition = () => cluster.eventually('stack exec blog web sh -c', 'echo $EDITION');
  t.is(await readEdition(), 'third\n');
  for (const edition of ['second', 'first']) {
    await cluster.troupe('stack rollback --yes blog');
    t.is(await readEdition(), `${edition}\n`);
  }
}

async function assertUndeletes(t: ExecutionContext, cluster: ReleaseMachine): Promise<void> {
  t.regex(await cluster.troupe('volume list --deleted -n archive'), /invoices/);
  await cluster.troupe('volume undelete archive/invoices');
  const claim = new ClaimWithPod(cluster, 'archive', 'invoices');
  await claim.apply();
  t.is(await claim.read(), 'paid');
}
