import test from 'ava';
import { natsClusteringWarning } from '../../../../fleet/install/nats-version.js';

test('NATS versions before 2.9.17 get a warning that names the version', (t) => {
  for (const version of ['2.9.10', '2.9.9', '2.9.16', '2.8.20'])
    t.true(natsClusteringWarning(`nats-server: v${version}\n`)?.startsWith(`Warning: nats-server ${version} `));
  for (const said of ['nats-server: v2.9.17', 'nats-server: v2.10.0', 'nats-server: v3.0.0-RC.1', ''])
    t.is(natsClusteringWarning(said), undefined);
});
