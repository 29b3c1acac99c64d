/**
 * A `troupe up` cluster is migrated to a fleet, which another machine then joins. Existing kubeconfigs and tokens keep
 * working.
 */
import assert from 'node:assert/strict';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';
import { mustRunOn, parseJoinToken, runOn } from '../../../harness/lab/machine-commands.js';
import { sees, simulated, type Scenario } from '../../../harness/lab/scenario.js';

const old = 'var/lib/old';
const secret = {
  apiVersion: 'v1',
  kind: 'Secret',
  type: 'kubernetes.io/service-account-token',
  metadata: { name: 'robot', annotations: { 'kubernetes.io/service-account.name': 'robot' } },
};
const account = { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name: 'robot' } };

export const movingIn: Scenario = async (lab, progress) => {
  const [m1, m2] = lab.machines as [LabMachine, LabMachine];
  const data = ['--data', `/${old}`];
  const asAdmin = (...words: string[]) => mustRunOn(m1, 'k', '--kubeconfig', `/${old}/admin.kubeconfig`, ...words);
  const robot = async () => JSON.parse(await asAdmin('get', 'secret', 'robot', '-o', 'json'));
  await mustRunOn(m1, 'up', '--detach', '--api', '127.0.0.1:7443', '--log-retention=2d', ...data, ...simulated);
  writeFileSync(m1.fileIn('var/lib/robot.yaml'), [account, secret].map((one) => JSON.stringify(one)).join('\n---\n'));
  await asAdmin('create', '-f', '/var/lib/robot.yaml');
  let before = await robot();
  for (let tries = 0; !before.data?.token && tries < 20; tries++) before = await robot();
  const token = Buffer.from(before.data.token, 'base64').toString();
  const admins = readFileSync(m1.fileIn(`${old}/admin.kubeconfig`), 'utf8');
  const robots = admins.replace(/client-certificate-data: \S+\s+client-key-data: \S+/, `token: ${token}`);
  writeFileSync(m1.fileIn('var/lib/robot.kubeconfig'), robots);

  const init = ['init', '--from', `/${old}`, ...simulated];
  assert.match((await runOn(m1, ...init)).stderr, /^troupe: the cluster in \S+ is running: stop it with `.*down.*`\n$/);
  assert.equal(existsSync(m1.fileIn('etc/troupe')), false);
  await mustRunOn(m1, 'down', ...data);
  const printed = await progress.step('init --from', () => mustRunOn(m1, ...init));
  assert.match((await runOn(m1, ...init)).stderr, /m1 has already created cluster/);
  await mustRunOn(m2, 'join', parseJoinToken(printed), ...simulated);
  await sees(m1, ['m1 control', 'm2 pods']);

  assert.equal(await mustRunOn(m1, 'settings', 'get', 'log-retention'), '2d\n');
  const after = await robot();
  assert.deepEqual([after.metadata.uid, after.data], [before.metadata.uid, before.data]);
  assert.ok(BigInt(after.metadata.resourceVersion) > BigInt(before.metadata.resourceVersion));
  assert.equal(await asAdmin('get', 'nodes', '-o', 'name'), 'node/m1-1\nnode/m2-1\n');
  // A denial that names the service account shows that its token is still valid and that RBAC is still enforced.
  const { stderr } = await runOn(m1, 'k', '--kubeconfig', '/var/lib/robot.kubeconfig', 'get', 'secrets');
  assert.match(stderr, /"system:serviceaccount:default:robot" cannot list/);
};
