/** `troupe up` with an external network whose addresses are outside the node's pod CIDR, as Calico's are. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { until } from '../../../harness/deadlines.js';
import { runTroupe } from '../../../harness/cluster/troupe-process.js';
import type { PlatformContext } from '../../../harness/platforms/platform.js';
import { hasGo } from '../../../harness/programs/go-modules.js';
import { buildKubeProxy } from '../../../harness/programs/kubernetes/programs.js';
import { reportSkip } from '../../runner/parts.js';
import { referenceConfig, startCniMachine, WRITE_CONFIG } from './cni-machine.js';
import { expectAnswers, onlyFrom, podOn, runTrafficJob, untilCondition } from './traffic-job.js';

const SUBNET = ['172.29.0.0/24'];
/** Its nftables mode fails with Debian 12's nft. The size of the conntrack table is shared with the host. */
const KUBE_PROXY_FLAGS = ['--proxy-mode=iptables', '--conntrack-max-per-core=0', '--oom-score-adj=0'];

/** `setUp` may cover the machine's containerd with another. */
export async function checkSingleNode(context: Omit<PlatformContext, 'note'>, setUp = ''): Promise<void> {
  const { progress } = context;
  progress.print('Building kube-proxy');
  const kubeProxy = hasGo() ? await buildKubeProxy() : undefined;
  const { machine, troupe, node, up, data, as } = await startCniMachine(
    context,
    ['--network-plugin', 'external'],
    setUp,
  );
  const k = troupe.kubectl;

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
  const again = await progress.step('Services and policies are no longer handled by Troupe', async () => {
    const started = await up('--service-proxy', 'external', '--network-policies', 'external');
    await untilCondition(started.kubectl, node, 'ServicesRouted', /does not route/);
    const { stderr } = await started.kubectl.run('create -f -', { input: JSON.stringify(onlyFrom('far')) });
    assert.match(stderr, /only if the CNI plug-in does that/);
    await until(
      () => machine.sh('/usr/sbin/nft list ruleset'),
      (rules) => !/chain inside|-policies/.test(rules),
    );
    const { stdout } = await runTroupe(['network', 'trace', 'client', 'far', '--kubeconfig', started.kubeconfig], as);
    assert.match(stdout, /leaves Services to another proxy.*only if the CNI plug-in.*may succeed/s);
    return started;
  });
  const inClient = (script: string) => again.kubectl.ok(['exec', 'client', '--', 'sh', '-c', script]);
  assert.match(await inClient('nslookup far.default.svc.cluster.local'), /Name:.*\sAddress: 10\./);
  await expectAnswers(inClient, { far: 'nobody' });
  if (kubeProxy === undefined) reportSkip('kube-proxy', 'Go is not installed');
  else
    await progress.step('kube-proxy routes Services, DNS and the API', async () => {
      const [nsenter, ...args] = [...machine.entering, kubeProxy, ...KUBE_PROXY_FLAGS];
      const flags = [`--kubeconfig=${again.kubeconfig}`, `--hostname-override=${node}`];
      const proxy = spawn(nsenter!, [...args, ...flags], { stdio: 'ignore' });
      context.teardown(() => proxy.kill());
      await expectAnswers(inClient, { far: 'far', 'client.default': 'client' });
      await inClient('nc -w 10 kubernetes 443 < /dev/null');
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
