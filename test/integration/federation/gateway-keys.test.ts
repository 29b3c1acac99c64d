import test from 'ava';
import { RECORD_TYPE } from '../../../features/federation/links/services/record-definition.js';
import { memberUpSubject } from '../../../bus/subjects.js';
import { HubStage } from './hub-stage.js';

test("a member cannot publish another's gateway key", async (t) => {
  const hub = await HubStage.start(t);
  for (const name of ['eu', 'us']) (await hub.join(name)).stopAgent();
  const publish = async (name: string, fingerprint: string) => {
    const value = { exports: [], gateway: { fingerprint, addresses: [] } };
    const message = { position: '', record: { digest: fingerprint, value } };
    const ask = { id: '', address: '', method: 'services', message, from: 'system', budgetMs: 60_000 } as const;
    let result = '';
    hub.stage.bus.ask(memberUpSubject(name), ask).then(
      () => (result = 'stored'),
      (error: Error) => (result = error.message),
    );
    await hub.until(() => result);
    return result;
  };
  await publish('eu', 'one'); // The first record defines the type.
  await hub.until(() => hub.stage.controlPlane.caches.loaded(RECORD_TYPE));
  t.is(await publish('eu', 'one'), 'stored');
  t.regex(await publish('us', 'one'), /the member eu has the same gateway key/);
  t.deepEqual([await publish('us', 'two'), await publish('eu', 'one')], ['stored', 'stored']);
});
