/** A dual-stack node on a bridge, whose configuration a pod writes and extends, as the installers of Istio and Multus do. */
import assert from 'node:assert/strict';
import { until } from '../../../harness/deadlines.js';
import type { PlatformContext } from '../../../harness/platforms/platform.js';
import { referenceConfig, startCniMachine, WRITE_CONFIG } from './cni-machine.js';
import { DEADLINE_MS, expectAnswers, onlyFrom, podOn, serviceOf, untilCondition } from './traffic-job.js';

const CHAINED = [
  { type: 'portmap', capabilities: { portMappings: true } },
  { type: 'bandwidth', capabilities: { bandwidth: true } },
];
const SERVE = { command: ['sh', '-c', 'hostname > /tmp/index.html; exec httpd -f -p 8080 -h /tmp'] };

/** The scheduler must place it although the node is not ready. */
const installer = podOn(
  'installer',
  undefined,
  {
    command: ['sleep', '10000'],
    volumeMounts: [
      { name: 'config', mountPath: '/etc/cni' },
      { name: 'netns', mountPath: '/netns', mountPropagation: 'HostToContainer' },
    ],
  },
  {
    hostNetwork: true,
    tolerations: [{ operator: 'Exists' }],
    volumes: [
      { name: 'config', hostPath: { path: '/etc/cni' } },
      { name: 'netns', hostPath: { path: '/var/run/netns' } },
    ],
  },
);

/** What a reboot does to a node's pods. Their records in containerd and the plug-in's reservations stay. */
const KILL_PODS = `socket=$(echo /run/troupe/containerd-*/containerd.sock)
for task in $(ctr -a $socket -n k8s.io tasks ls -q); do ctr -a $socket -n k8s.io tasks kill -s KILL $task || true; done
umount -l /run/netns/cni-*; rm /run/netns/cni-*`;

export async function checkChained(context: Omit<PlatformContext, 'note'>): Promise<void> {
  const { progress } = context;
  const flags = ['--network-plugin', 'external', '--service-cidr', '10.96.0.0/12,fd00:10:96::/112'];
  const { machine, troupe, node, up } = await startCniMachine(context, flags);
  let k = troupe.kubectl;
  const inPod = (pod: string) => (script: string) => k.ok(['exec', pod, '--', 'sh', '-c', script]);
  const ranges = (await k.ok('get nodes -o jsonpath={..podCIDRs[*]}')).split(' ');
  const config = (...chained: object[]) => referenceConfig('bridge', ranges, chained);
  const install = (text: string) => k.ok(['exec', 'installer', '--', 'sh', '-c', WRITE_CONFIG, 'sh', text]);
  const untilReady = () => untilCondition(k, node, 'Ready', /posting ready status/);
  /** Waits until the plug-in has reserved addresses for exactly these pods. */
  const untilReserved = (...pods: string[]) =>
    until(
      async () => {
        const used = await k.ok(['get', 'pods', ...pods, '-o', 'jsonpath={..podIPs[*].ip}']);
        const reserved = await machine.sh('ls /run/cni/check | grep -v ^l');
        return [used, reserved].map((list) => list.trim().split(/\s/).sort().join());
      },
      ([used, reserved]) => used === reserved,
      DEADLINE_MS,
    );

  await progress.step('A pod installs the plug-in, and others wait for that', async () => {
    assert.equal(ranges.length, 2);
    await k.apply(podOn('client', undefined, SERVE));
    assert.equal((await k.run('create -f -', { input: JSON.stringify(installer) })).stderr, '');
    await k.ok('wait --for=condition=Ready pod/installer --timeout=180s');
    assert.equal(await k.ok('get pod client -o jsonpath={.spec.nodeName}'), '');
    await install(config());
    await k.ok('wait --for=condition=Ready pod/client --timeout=180s');
    assert.match(await inPod('installer')('cat /proc/mounts'), /\/netns\/cni-\S+ nsfs/);
  });
  await progress.step('A chained plug-in that may bypass NetworkPolicies is not used', async () => {
    await install(config({ type: 'cilium-cni' }));
    await untilCondition(k, node, 'Ready', /cannot enforce NetworkPolicies with the CNI plug-in "cilium-cni"/);
  });
  await progress.step('Chained plug-ins get host ports and bandwidth limits', async () => {
    await install(config(...CHAINED));
    await untilReady();
    const server = podOn('server', node, { ...SERVE, ports: [{ containerPort: 8080, hostPort: 8090 }] });
    const annotations = { 'kubernetes.io/ingress-bandwidth': '7M' };
    await k.apply({ ...server, metadata: { ...server.metadata, annotations } }, podOn('other', node, SERVE));
    await k.ok('wait --for=condition=Ready pod/server pod/other --timeout=180s');
    await expectAnswers((script) => machine.sh(script), { '127.0.0.1:8090': 'server' });
    assert.match(await machine.sh('PATH=/usr/sbin:$PATH tc qdisc'), /tbf .* rate 7Mbit/);
  });
  await progress.step('Services and NetworkPolicies work over IPv6', async () => {
    const service = serviceOf('server');
    await k.apply({ ...service, spec: { ...service.spec, ipFamilies: ['IPv6'] } });
    const direct = `[${await k.ok('get pod server -o jsonpath={.status.podIPs[1].ip}')}]:8080`;
    for (const pod of ['client', 'server'])
      await expectAnswers(inPod(pod), { [direct]: 'server', 'server.default': 'server' });
    await k.apply(onlyFrom('other'));
    await expectAnswers(inPod('client'), { [direct]: 'nobody', server: 'nobody' });
    // Both are isolated, and have never exchanged a packet.
    await expectAnswers(inPod('other'), { [direct]: 'server', 'server.default': 'server' });
    const [linkLocal] = /fe80:[\da-f:]+/.exec(await inPod('server')('ip address show eth0'))!;
    const connect = (zone: string) => `nc -w 3 ${linkLocal}%${zone} 8080 < /dev/null && echo open || echo closed`;
    assert.deepEqual(
      [await inPod('server')(connect('eth0')), await inPod('client')(connect('eth0'))],
      ['open\n', 'closed\n'],
    );
  });
  await progress.step('A pod stays Terminating while the plug-in cannot release its addresses', async () => {
    await machine.sh('mv /opt/cni/bin/bridge /opt/cni');
    await k.ok('delete pod other --wait=false');
    await until(
      () => k.ok('get events --field-selector involvedObject.name=other'),
      (events) => /FailedKillPod.*failed to destroy network/.test(events),
      DEADLINE_MS,
    );
    await machine.sh('mv /opt/cni/bridge /opt/cni/bin');
    await k.ok('wait --for=delete pod/other --timeout=180s');
    await untilReserved('client', 'server');
  });
  await progress.step('The configuration directory can be deleted and created again', async () => {
    await machine.sh('rm -r /etc/cni/net.d');
    await untilCondition(k, node, 'Ready', /NetworkReady=false/);
    await machine.sh(`mkdir -p /etc/cni/net.d; ${WRITE_CONFIG}`, config(...CHAINED));
    await untilReady();
  });
  await progress.step('Pods that died while Troupe was down leak no address', async () => {
    await k.apply(podOn('once', node, SERVE, { restartPolicy: 'Never' }));
    await k.ok('wait --for=condition=Ready pod/once --timeout=180s');
    await troupe.stop();
    await machine.sh(KILL_PODS);
    k = (await up()).kubectl;
    await k.ok('wait --for=jsonpath={.status.phase}=Failed pod/once --timeout=180s');
    await k.ok(
      'wait --for=jsonpath={.status.containerStatuses[0].restartCount}=1 pod/client pod/server --timeout=180s',
    );
    await untilReserved('client', 'server');
    await expectAnswers((script) => machine.sh(script), { '127.0.0.1:8090': 'server' });
  });
}
