/** The current `troupe restore` restores a backup made by a released version. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { mustRunOn } from '../../../harness/lab/machine-commands.js';
import { backupOf, objectsOf, releasesWithBackup } from '../../../harness/releases/release.js';
import { runClient, simulated, type Scenario, write } from '../../../harness/lab/scenario.js';

export const releasedBackup: Scenario = async ({ machines }, progress) => {
  const machine = machines[0]!;
  for (const release of releasesWithBackup) {
    writeFileSync(machine.fileIn('var/lib/cluster.backup'), backupOf(release));
    await progress.step(`restore of ${release}`, () =>
      mustRunOn(machine, 'restore', '/var/lib/cluster.backup', ...simulated),
    );
    for (const kind of ['ConfigMap', 'Secret', 'Deployment', 'Service', 'Gateway', 'HTTPRoute']) {
      const listed = await runClient(machine, 'get', `${kind.toLowerCase()}s`, '-A', '-o', 'json');
      const own = objectsOf(release, 'backup').filter(
        (one) => one['kind'] === kind && one['metadata'].namespace === 'shop',
      );
      assert.ok(own.length > 0, kind);
      for (const { metadata } of own) assert.ok(listed.includes(metadata.uid), `${kind} ${metadata.name}`);
    }
    await write(machine, 'after');
    await mustRunOn(machine, 'reset', '--yes');
  }
};
