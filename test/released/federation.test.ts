import { until } from '../harness/deadlines.js';
import { lossesOf } from './changes.js';
import { objectsOf } from '../harness/releases/release.js';
import { replay } from '../harness/releases/replay.js';

replay('federation', 'a hub and its member reconnect, and delete nothing', async (t, machine, release) => {
  const hub = await machine.up('hub', '--runtime simulated --api 127.0.0.1:6443');
  const member = await machine.up('member', '--runtime simulated --api 127.0.0.1:6444');

  // A stored status proves no connection, so a change must reach the member, and its status must come back.
  await hub.troupe('k -n shop scale deployment/web statefulset/db --replicas 2');
  for (const cluster of [member, hub])
    await until(
      () => cluster.troupe('k -n shop get deployments,statefulsets'),
      (table) => /web +2\/2[^]*db +2\/2/.test(table),
    );
  t.regex(await hub.eventually('federation status'), /^eu +Ready/m);

  t.is(objectsOf(release, 'member').filter(({ kind }) => kind === 'PersistentVolume').length, 2);
  t.deepEqual(lossesOf(objectsOf(release, 'hub'), await hub.objects()), []);
  t.deepEqual(lossesOf(objectsOf(release, 'member'), await member.objects()), []);
});
