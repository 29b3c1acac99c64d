import test from 'ava';
import { isHeld, isReachable } from '../../../schemas/federation/cluster-profile.js';
import { memberProblemOf } from '../../../schemas/federation/federation-report.js';
import { HubStage, settings } from './hub-stage.js';

test('a member older than 0.3.0 is held, loses nothing, and catches up once it is upgraded', async (t) => {
  const hub = await HubStage.start(t);
  const eu = await hub.join('eu');
  await eu.put('settings', settings({ version: '1' }));
  await eu.put('old', settings({}, 'old'));
  await eu.reported('old', 'Applied');
  const state = () => [eu.data()?.['version'], eu.data('old') !== undefined];
  eu.api.gitVersion = 'v1.36.0+troupe.0.2.0';
  eu.restartAgent();
  await hub.until(() => isHeld(eu.profile));
  await eu.put('settings', settings({ version: '2' }));
  await eu.put('old', settings({}, 'old'), { tombstone: 'Delete' });
  await hub.wait(120_000);
  await hub.restart();
  await hub.wait(120_000);
  t.deepEqual(state(), ['1', true]);
  t.true(isReachable(eu.profile), 'no failover begins');
  const { cause = '', advice = '' } = memberProblemOf(eu.profile) ?? {};
  t.regex(`${cause} ${advice}`, /runs Troupe 0\.2\.0, but the hub requires 0\.3\.0 or later.* Upgrade Troupe/);

  eu.api.gitVersion = 'v1.37.0+troupe.0.3.0';
  eu.restartAgent();
  await eu.reported('old', 'Deleted');
  await hub.until(() => !isHeld(eu.profile));
  t.deepEqual(state(), ['2', false]);
});
