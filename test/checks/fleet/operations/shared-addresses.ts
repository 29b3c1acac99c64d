/** Unusable virtual IPs are rejected, and a cluster can get usable ones by a restore. */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { machineAddress, sharedApiAddress, sharedStoreAddress } from '../../../../tools/lab/addresses.js';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';
import { mustRunOn, parseJoinToken, runOn } from '../../../harness/lab/machine-commands.js';
import { assertRefused, shell } from '../../../harness/lab/machine-shell.js';
import { simulated, type Scenario } from '../../../harness/lab/scenario.js';

export const sharedAddresses: Scenario = async (lab) => {
  const [m1, m2, m3] = lab.machines as [LabMachine, LabMachine, LabMachine];
  const init = (store: string, api: string) => ['init', '--store-address', store, '--api-address', api, ...simulated];
  const inUse = /--api-address 10\.250\.0\.2 is in use/;
  await assertRefused(m1, inUse, ...init(sharedStoreAddress, machineAddress(2)), '--dry-run');
  await assertRefused(m1, /--store-address 10\.250\.1\.5 is outside/, ...init('10.250.1.5', sharedApiAddress));
  assert.equal(existsSync(m1.fileIn('etc/troupe')), false);

  await mustRunOn(m1, 'init', ...simulated);
  await assertRefused(m1, inUse, 'change-address', '--api-address', machineAddress(2));
  const token = await runOn(m1, 'machines', 'token', '--control');
  assert.doesNotMatch(token.stderr, /Warning/);
  const join = await runOn(m2, 'join', parseJoinToken(token.stdout), '--dry-run', ...simulated);
  assert.match(join.stderr, /Warning: the cluster is not highly available until it has 3/);

  // A later address conflict is detected when a control-plane node joins.
  await mustRunOn(m1, 'backup', '/var/lib/backup');
  await mustRunOn(m1, 'reset', '--yes');
  const restore = ['restore', '/var/lib/backup', '--store-address', sharedStoreAddress, ...simulated];
  await assertRefused(m1, inUse, ...restore, '--api-address', machineAddress(2));
  await mustRunOn(m1, ...restore, '--api-address', sharedApiAddress);
  const control = parseJoinToken(await mustRunOn(m1, 'machines', 'token', '--control'));
  shell(m3, `busybox ip address add ${sharedApiAddress}/24 dev eth0`);
  await assertRefused(m2, /the cluster's --api-address 10\.250\.0\.101 is in use/, 'join', control, ...simulated);
};
