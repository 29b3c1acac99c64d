/** The data path test and support bundles in a fleet: at `init` and `join`, on a worker, under RBAC, and offline. */
import assert from 'node:assert/strict';
import { findSystemExecutable } from '../../../../runtime/programs/find-executable.js';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';
import { eventually } from '../../../harness/deadlines.js';
import { parseJoinToken, runOn } from '../../../harness/lab/machine-commands.js';
import { shell } from '../../../harness/lab/machine-shell.js';
import { create, type Scenario } from '../../../harness/lab/scenario.js';

const PASSED = 'a test pod reached another pod, a Service, DNS and the API';
const ADMIN = '/etc/troupe/admin.kubeconfig';
const RBAC = 'rbac.authorization.k8s.io';

async function outputOf(machine: LabMachine, ...words: readonly string[]): Promise<string> {
  const { stdout, stderr } = await runOn(machine, ...words);
  return stdout + stderr;
}

const block = (machine: LabMachine, rule: string) =>
  shell(
    machine,
    `${findSystemExecutable('nft')} 'table inet guard { chain check { type filter hook input priority 0; ${rule}; }; }'`,
  );

export const dataPath: Scenario = async (lab, progress) => {
  const [m1, m2] = lab.machines as [LabMachine, LabMachine];
  const doctor = (machine: LabMachine, ...flags: string[]) => outputOf(machine, 'doctor', '--data-path', ...flags);
  await progress.step('init and join report the result', async () => {
    const created = await outputOf(m1, 'init', '--runtime', 'docker');
    assert.match(created, new RegExp(`test passed: ${PASSED}`));
    assert.match(await outputOf(m2, 'join', parseJoinToken(created), '--runtime', 'docker'), new RegExp(PASSED));
    assert.match(await doctor(m1), new RegExp(`on m1, m2, ${PASSED}`));
  });

  await progress.step('a user needs get on nodes/network', async () => {
    const grant = async (name: string, resource: string) => {
      const [head, rules] = [
        { apiVersion: `${RBAC}/v1`, metadata: { name } },
        [{ apiGroups: [''], resources: [resource], verbs: ['get', 'list'] }],
      ];
      await create(m1, { ...head, kind: 'ClusterRole', rules });
      const roleRef = { apiGroup: RBAC, kind: 'ClusterRole', name };
      await create(m1, { ...head, kind: 'ClusterRoleBinding', roleRef, subjects: [{ kind: 'User', name: 'vera' }] });
    };
    assert.equal((await runOn(m1, 'user', 'add', 'vera', '--kubeconfig', ADMIN, '--out', '/var/lib/vera')).code, 0);
    const asUser = () => doctor(m1, '--kubeconfig', '/var/lib/vera');
    assert.match(await asUser(), /^look .*you may not read nodes/);
    await grant('nodes', 'nodes');
    await eventually(async () => assert.match(await asUser(), /^look .*you may not get nodes\/network/));
    await grant('tests', 'nodes/network');
    await eventually(async () => assert.match(await asUser(), new RegExp(`on m1, m2, ${PASSED}`)));
  });

  await progress.step("a worker's obstacle is a problem until it is removed", async () => {
    const problems = () => outputOf(m1, 'problems', '--kubeconfig', ADMIN);
    block(m2, 'udp dport 53 reject');
    assert.match(await doctor(m2), /^bad .*on m2, a test pod cannot reach DNS .* table inet guard/);
    await eventually(async () => assert.match(await problems(), /DataPathBlocked/));
    shell(m2, `${findSystemExecutable('nft')} delete table inet guard`);
    await eventually(async () => assert.doesNotMatch(await problems(), /DataPathBlocked/));
  });

  await progress.step('support bundles', async () => {
    const password = shell(m1, 'cat /etc/troupe/redis-admin.password').trim();
    shell(m1, `echo 'rejected ${password}' >> /var/lib/troupe-machine/host/host.log`);
    for (const machine of [m1, m2]) {
      assert.match(await outputOf(machine, 'support-bundle', '/var/lib/bundle.tar.gz'), /^Wrote /m);
      const text = shell(machine, 'tar -xzOf /var/lib/bundle.tar.gz');
      for (const wanted of [PASSED, '"controlMachines"', 'starting node']) assert.ok(text.includes(wanted), wanted);
      assert.ok(!text.includes(password));
    }
  });

  await progress.step("the API's port is closed, and then the worker is offline", async () => {
    block(m1, 'iif != lo tcp dport 6443 reject');
    assert.match(await doctor(m2), /^bad .*cannot reach the API at 10\.250\.1\.1:6443 either\. Fix: on 10\.250\.1\.1/);
    block(m1, 'iif != lo meta l4proto tcp reject with tcp reset');
    await eventually(async () =>
      assert.match(await doctor(m2), /^ok .*the API was not tested, because the node is offline/),
    );
  });
};
