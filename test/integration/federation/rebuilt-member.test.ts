import test from 'ava';
import { findInMember } from '../../../features/problems/finder/federation-findings.js';
import { WORK_TYPE } from '../../../schemas/federation/work.js';
import { HubStage, settings } from './hub-stage.js';
import { unmanagedIn } from '../../../schemas/federation/unmanaged-object.js';

const aJob = (name: string) => ({ apiVersion: 'batch/v1', kind: 'Job', metadata: { name, namespace: 'shop' } });

test('a rebuilt member runs only the Jobs that had not finished, and the hub keeps the results', async (t) => {
  const hub = await HubStage.start(t);
  const eu = await hub.join('eu');
  for (const name of ['done', 'running']) {
    await eu.put(name, aJob(name), { runOnce: true });
    await eu.reported(name, 'Applied');
  }
  const status = { conditions: [{ type: 'Complete', status: 'True' }] };
  eu.api.put({ ...eu.api.find('Job', 'shop', 'done')!, status });
  await hub.until(() => eu.work('done')!.status!.object?.status);
  eu.stopAgent();
  for (const object of [...eu.api.all('Job'), ...eu.api.all('Secret')]) eu.api.remove(object);
  eu.restartAgent();
  await eu.reported('done', 'Available', 'False');
  await hub.wait(20_000);
  t.deepEqual(
    eu.api.all('Job').map(({ metadata }) => metadata.name),
    ['running'],
  );
  t.deepEqual(eu.work('done')!.status!.object!.status, status);
});

test('an object without a Work is a problem until it has one, or loses its label', async (t) => {
  const hub = await HubStage.start(t);
  const eu = await hub.join('eu');
  for (const name of ['a', 'b']) {
    await eu.put(name, settings({}, name));
    await eu.reported(name, 'Applied');
    await hub.client.delete(WORK_TYPE, `troupe-member-eu/${name}`);
  }
  await hub.until(() => unmanagedIn(eu.profile.status).length === 2);
  t.regex(findInMember(eu.profile)[0]!.cause, /ConfigMap shop\/a, ConfigMap shop\/b/);
  await eu.put('a', settings({}, 'a'));
  eu.api.put(settings({}, 'b'));
  await hub.until(() => findInMember(eu.profile).length === 0);
  t.is(eu.api.all('ConfigMap').length, 2);
});

test('an unreadable object hides no other that has lost its Work', async (t) => {
  const hub = await HubStage.start(t);
  const eu = await hub.join('eu');
  for (const name of ['a', 'b']) {
    await eu.put(name, settings({}, name));
    await eu.reported(name, 'Applied');
  }
  const get = eu.api.get.bind(eu.api);
  eu.api.get = (ref) => (ref.metadata.name === 'a' ? Promise.reject(new Error('conversion failed')) : get(ref));
  for (const name of ['a', 'b']) await hub.client.delete(WORK_TYPE, `troupe-member-eu/${name}`);
  await hub.until(() => unmanagedIn(eu.profile.status).length > 0);
  t.deepEqual(
    unmanagedIn(eu.profile.status).map(({ object }) => object),
    ['ConfigMap shop/b'],
  );
});
