/** `troupe up` with an external network whose addresses are outside the node's pod CIDR, as Calico's are. */
import assert from 'node:assert/strict';
import path from 'node:path';
import { startBareMachine } from '../containerd/bare-machine.js';
import { importTestImage } from '../containerd/containerd-case.js';
import { until } from '../harness/kubectl-session.js';
import { runTroupe, startTroupe } from '../harness/troupe-process.js';
import type { PlatformContext } from '../platforms/platform.js';
import { INSTALL_PLUGINS, referenceConfig, WRITE_CONFIG } from './cni-machine.js';
import { referencePlugins } from './programs.js';
import { onlyFrom, podOn, runTrafficJob, untilCondition } from './traffic-job.js';

const SUBNET = '172.29.0.0/24';

/** `setUp` may cover the machine's containerd with another. */
export async function checkSingleNode(context: Omit<PlatformContext, 'note'>, setUp = ''): Promise<void> {
  const { progress } = context;
  const machine = await startBareMachine(setUp);
  context.teardown(() => machine.stop());
  await machine.sh(`mount -t tmpfs tmpfs /var/lib; ${INSTALL_PLUGINS}`, await referencePlugins(progress));
  const [data, as] = [path.join(machine.directory, 'data'), { entering: machine.entering }];
  const up = (...flags: string[]) =>
    startTroupe(context, { runtime: 'containerd', data, as, flags, api: '0.0.0.0:6443' });
  const troupe = await progress.step('troupe up', () => up('--network-plugin', 'external'));
  await importTestImage(troupe, machine.directory);
  const k = troupe.kubectl;
  const node = await k.ok('get nodes -o jsonpath={.items[0].metadata.name}');

  await progress.step('Without a plug-in, only pods on the host network start, and they reach the API', async () => {
    await untilCondition(k, node, 'Ready', /NetworkReady=false/);
    const command = ['sh', '-c', 'until nc -w 5 $KUBERNETES_SERVICE_HOST 443 < /dev/null; do sleep 1; done'];
    await k.apply(
      podOn('early', node),
      podOn('installer', node, { command }, { hostNetwork: true, restartPolicy: 'Never' }),
    );
    await k.ok('wait --for=jsonpath={.status.phase}=Succeeded pod/installer --timeout=120s');
    await until(
      () => k.ok('get events'),
      (events) => events.includes('network is not ready'),
    );
    assert.match(await k.ok('get nodes -o jsonpath={..podCIDR}'), /^10\.2\d\d\.\d+\.0\/24$/);
  });
  await progress.step('A plug-in that would bypass NetworkPolicies is not used', async () => {
    await machine.sh(WRITE_CONFIG, referenceConfig('macvlan', SUBNET));
    await untilCondition(k, node, 'Ready', /cannot enforce NetworkPolicies with the CNI plug-in "macvlan"/);
  });
  await machine.sh(WRITE_CONFIG, referenceConfig('ptp', SUBNET));
  await runTrafficJob({ kubectl: k, nodes: [node, node], outside: (script) => machine.sh(script) }, progress);
  await k.ok('wait --for=condition=Ready pod/early --timeout=180s');

  await progress.step('Services work after a crash, and the plug-in cannot change under running pods', async () => {
    await troupe.crash();
    assert.equal(await k.ok('exec client -- wget -qO- http://far'), 'far\n');
    await k.apply({ ...onlyFrom('far'), metadata: { name: 'earlier' } });
    await until(
      () => machine.sh('/usr/sbin/nft list tables'),
      (tables) => tables.includes('-policies'),
    );
    await troupe.stop();
    await assert.rejects(up('--network-plugin', 'troupe'), /cannot change the network plug-in while pods run/);
  });
  await progress.step('Services and policies can be left to the plug-in', async () => {
    const again = await up('--service-proxy', 'external', '--network-policies', 'external');
    await untilCondition(again.kubectl, node, 'ServicesRouted', /does not route/);
    const { stderr } = await again.kubectl.run('create -f -', { input: JSON.stringify(onlyFrom('far')) });
    assert.match(stderr, /only if the CNI plug-in does that/);
    await until(
      () => machine.sh('/usr/sbin/nft list ruleset'),
      (rules) => !/chain inside|-policies/.test(rules),
    );
    assert.match(
      await again.kubectl.ok('exec client -- nslookup far.default.svc.cluster.local'),
      /Name:.*\sAddress: 10\./,
    );
  });
  await progress.step('troupe down finishes although the plug-in fails', async () => {
    await machine.sh('ln -sf /bin/false /opt/cni/bin/ptp');
    const { stdout, stderr } = await runTroupe(['down', '--data', data], as);
    assert.match(stdout + stderr, /the CNI plug-in failed to release/);
    assert.doesNotMatch(
      await machine.sh('/usr/sbin/nft list tables; ip address; ls /run/troupe'),
      /troupe|198\.18\.|containerd/,
    );
  });
}
