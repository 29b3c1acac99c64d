/** A machine that changes its network, sleeps and restarts its engine while `troupe up` runs. No command may be needed. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { TEST_IMAGE } from '../../../../harness/cluster/images.js';
import { noUpstream } from '../../../../harness/cluster/troupe-process.js';
import { eventually } from '../../../../harness/deadlines.js';
import type { Platform } from '../../../../harness/platforms/platform.js';
import { startUserMachine, type User } from '../../../../harness/platforms/user-machine.js';

const [HOME, OFFICE] = ['192.168.77.2', '192.168.88.2'];
const PORT = 8391;
/** Longer than a node may be silent. */
const SLEEP_SECONDS = 70;

const web = {
  image: TEST_IMAGE,
  init: true,
  restart: 'always',
  command: ['sh', '-c', 'echo hello > /tmp/index.html; exec httpd -f -p 8000 -h /tmp'],
  ports: [`${PORT}:8000`],
  extra_hosts: ['host.docker.internal:host-gateway'],
  scale: 2,
  'x-troupe': { domains: ['shop.localhost'], port: 8000 },
};

async function expectHealthy(user: User, address: string): Promise<void> {
  const { kubectl } = user;
  for (const host of [address, '127.0.0.1']) assert.equal(await user.request(`http://${host}:${PORT}/`), 'hello\n');
  assert.equal(await user.request(`http://${address}/`, '--header', 'Host: shop.localhost'), 'hello\n');
  const k = kubectl.in('shop');
  await k.ok('exec deployment/web -- nc -w 2 host.docker.internal 6443 -e true');
  const [node] = (await k.get('nodes')).items;
  await k.ok(`exec deployment/web -- nc -w 2 ${address} ${node.status.daemonEndpoints.kubeletEndpoint.Port} -e true`);
  const published = [
    'nodes -o jsonpath={.items[0].status.addresses[0].address}',
    'pods -o jsonpath={.items[0].status.hostIP}',
    'service web-published -o jsonpath={.status.loadBalancer.ingress[0].ip}',
    'ingresses -o jsonpath={.items[0].status.loadBalancer.ingress[0].ip}',
  ];
  for (const query of published) assert.equal(await k.ok(`get ${query}`), address, query);
  assert.equal((await kubectl.get('endpointslice kubernetes')).endpoints[0].addresses[0], address);
  assert.match(await user.troupe('problems'), /No problems found/);
  await kubectl.ok(`--server https://${address}:6443 get --raw /readyz`);
}

export const platform: Platform = {
  summary: 'a new address, a sleep and a restarted engine',
  async run(context) {
    const { progress } = context;
    const { root, onEngineMachine, restartEngine } = await startUserMachine(context, 'linux');
    const recover = (address: string) => eventually(() => expectHealthy(root, address));
    const podsOf = () => root.kubectl.ok('get pods -n shop -o jsonpath={..containerID}');
    await progress.step('A stack with two replicas and a domain', async () => {
      await root.troupe('up', '--detach', '--api', '0.0.0.0:6443', ...noUpstream);
      context.teardown(() => root.troupe('down', '--purge', '--yes'));
      const file = path.join(root.dataDirectory, '..', 'compose.yaml');
      writeFileSync(file, JSON.stringify({ services: { web } }));
      await root.troupe('stack', 'deploy', '-c', file, 'shop');
      await recover(HOME);
    });
    const containers = await podsOf();
    await progress.step('No address, then a new one', async () => {
      await onEngineMachine(`ip address del ${HOME}/24 dev outside; sleep 12`);
      assert.equal(await root.request(`http://127.0.0.1:${PORT}/`), 'hello\n');
      await onEngineMachine(`ip address add ${OFFICE}/24 dev outside`);
      await recover(OFFICE);
    });
    await progress.step('All processes are frozen', async () => {
      const others = '$(ls /proc | grep -x "[0-9]*" | grep -vx -e 1 -e $$)';
      await onEngineMachine(`all="${others}"; kill -STOP $all || :; sleep ${SLEEP_SECONDS}; kill -CONT $all || :`);
      await recover(OFFICE);
    });
    assert.equal(await podsOf(), containers);
    await progress.step('The engine restarts', async () => {
      await restartEngine();
      await recover(OFFICE);
    });
  },
};
