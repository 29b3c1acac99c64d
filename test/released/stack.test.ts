import { readFileSync, writeFileSync } from 'node:fs';
import { lossesOf } from './changes.js';
import { objectsOf } from './release.js';
import { replay } from './replay.js';

const COMPOSE_FILE = '/var/lib/shop/compose.yaml';

replay('stack', "a stack keeps its data, and a deleted pod's logs are searchable", async (t, machine, release) => {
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

  // The second rollback returns to the release's own template, which had no claim for the image's VOLUME.
  await inService('echo later >> /cache/orders');
  for (let i = 0; i < 2; i++) {
    await cluster.troupe('stack rollback --yes shop');
    t.is(await inService('echo $MODE; cat /data/orders /cache/orders'), 'first\nnamed\nimage\nlater\n');
  }
});
