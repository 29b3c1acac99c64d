import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import { describeRemoval } from '../../../../fleet/install/reset.js';
import type { Fleet } from '../../../../schemas/fleet/machines.js';
import { writeStanding } from '../../../../server/node/standing-file.js';

test('a reset advises no removal on a revoked machine, and warns of a replacement on any other', (t) => {
  const data = mkdtempSync(path.join(tmpdir(), 'troupe-reset-'));
  t.teardown(() => rmSync(data, { recursive: true }));
  const fleet: Fleet = {
    format: 1,
    cluster: 'troupe',
    clusterId: 'a1',
    machine: 'w1',
    data,
    controlMachines: [{ name: 'm1', address: '10.0.0.1' }],
    ports: { redis: 1, nats: 2, natsRoutes: 3, api: 4, join: 5, keeper: 6 },
  };
  t.regex(describeRemoval(fleet)!, /Unless another machine has taken the name w1, run .*machines remove w1/);
  writeStanding(path.join(data, 'node'), 'Revoked');
  t.is(describeRemoval(fleet), undefined);
});
