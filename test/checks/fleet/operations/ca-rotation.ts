/**
 * On a control-plane node, the steps of `troupe certs rotate-ca` need no flags, and the node's kubeconfig works after
 * each step.
 */
import assert from 'node:assert/strict';
import { copyFileSync } from 'node:fs';
import { mustRunOn, runOn } from '../../../harness/lab/machine-commands.js';
import { simulated, type Scenario, write } from '../../../harness/lab/scenario.js';

export const caRotation: Scenario = async ({ machines }, progress) => {
  const m1 = machines[0]!;
  await mustRunOn(m1, 'init', ...simulated);
  copyFileSync(m1.fileIn('etc/troupe/admin.kubeconfig'), m1.fileIn('var/lib/first.kubeconfig'));
  for (const step of ['begin', 'switch', 'finish']) {
    assert.match(await mustRunOn(m1, 'certs', 'rotate-ca'), new RegExp(`rotate-ca ${step}\``));
    await progress.step(step, () => mustRunOn(m1, 'certs', 'rotate-ca', step));
    await write(m1, `after-${step}`);
  }
  await mustRunOn(m1, 'certs');
  assert.equal((await runOn(m1, 'k', '--kubeconfig', '/var/lib/first.kubeconfig', 'get', 'nodes')).code, 1);
};
