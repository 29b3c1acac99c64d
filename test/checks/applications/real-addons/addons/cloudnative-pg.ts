/** The primary's pod is deleted. The replica takes over with every row, and the old primary rejoins. */
import assert from 'node:assert/strict';
import {
  createDatabase,
  primaryOf,
  queryInstance,
  queryService,
  startClient,
  waitUntilHealthy,
} from '../../../../harness/addons/postgres-database.js';
import { installOperator, obtainImages } from '../../../../harness/addons/postgres-operator.js';
import { patiently } from '../../../../harness/addons/addon-lab.js';
import type { AddonScenario } from '../scenario.js';

const COUNT = 'select count(*) from numbers';

export const scenario: AddonScenario = {
  // It looks for optional APIs.
  expectedErrors: [
    /^manager 404 get \/apis\/(security.openshift.io|snapshot.storage.k8s.io|monitoring.coreos.com)\/v1:/,
  ],
  obtain: obtainImages,
  install: (lab) => installOperator(lab.k),
  async use(k) {
    // By default, an instance that is stopped waits three minutes for its connections to close.
    await createDatabase(k, { instances: 2, smartShutdownTimeout: 5 });
    await startClient(k, 'exec sleep 86400');
    await patiently(() => queryService(k, 'create table if not exists numbers (n int primary key)'));
    await queryService(k, 'insert into numbers select generate_series(1, 1000)');
    const first = await primaryOf(k);
    await k.ok(`delete pod ${first} --wait=false`);
    await patiently(async () => assert.notEqual(await primaryOf(k), first));
    await patiently(() => queryService(k, 'insert into numbers values (0) on conflict do nothing'));
    assert.equal(await queryService(k, COUNT), '1001');
    await waitUntilHealthy(k);
    await patiently(async () => assert.equal(await queryInstance(k, first, COUNT), '1001'));
  },
};
