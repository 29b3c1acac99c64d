/** `troupe init` and `join` with an external network: first the reference plug-ins, then Flannel. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import { busyboxImage } from '../../../../node-agent/cri/import-images.js';
import { onPath } from '../../../../server/dependencies/inspect-dependency.js';
import type { Progress } from '../../../../server/process/progress.js';
import { BareLab } from '../../../../tools/lab/bare-lab.js';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';
import { TEST_IMAGE } from '../../../harness/cluster/images.js';
import { KubectlSession } from '../../../harness/cluster/kubectl-session.js';
import { until } from '../../../harness/deadlines.js';
import { lastLogLines, mustRunOn, parseJoinToken, runOn } from '../../../harness/lab/machine-commands.js';
import { clientOf } from '../../../harness/lab/scenario.js';
import type { PlatformContext } from '../../../harness/platforms/platform.js';
import { reportSkip } from '../../runner/parts.js';
import { INSTALL_PLUGINS, referenceConfig, WRITE_CONFIG } from './cni-machine.js';
import { buildFlannel, referencePlugins } from './programs.js';
import { DEADLINE_MS, podOn, runTrafficJob, type TrafficSetting, untilCondition } from './traffic-job.js';

const CONTAINERD = ['--runtime', 'containerd'];
/** The one that Flannel's manifest expects. */
const CLUSTER_CIDR = '10.244.0.0/16';

async function sh({ pid }: LabMachine, script: string, ...args: readonly string[]): Promise<string> {
  const line = ['-a', '-t', pid!, 'sh', '-ec', `PATH=/usr/sbin:$PATH; ${script}`, 'sh', ...args];
  return (await promisify(execFile)('nsenter', line)).stdout;
}

async function importImages(lab: BareLab, images: readonly Buffer[]): Promise<void> {
  const file = path.join(lab.directory, 'image.tar');
  for (const image of images) {
    writeFileSync(file, image);
    await Promise.all(lab.machines.map((machine) => mustRunOn(machine, 'image', 'import', file)));
  }
}

async function createCluster(lab: BareLab, progress: Progress): Promise<KubectlSession> {
  const [m1, m2] = lab.machines as [LabMachine, LabMachine];
  const plugins = await referencePlugins(progress);
  for (const machine of lab.machines)
    await sh(machine, `${INSTALL_PLUGINS}; mount -t tmpfs tmpfs /var/log; mount --make-rshared /`, plugins);
  const flags = ['--network-plugin', 'external', '--cluster-cidr', CLUSTER_CIDR];
  assert.match((await runOn(m1, 'init', ...flags)).stderr, /does not work with Docker.*--runtime containerd/);
  const printed = await progress.step('troupe init', () => mustRunOn(m1, 'init', ...flags, ...CONTAINERD));
  assert.match(printed, /join troupe1\.\S+ --runtime containerd\n/);
  const token = parseJoinToken(printed);
  assert.match(
    (await runOn(m2, 'join', token)).stderr,
    /cluster's settings.*not work with Docker.*--runtime containerd/,
  );
  await progress.step('troupe join', () => mustRunOn(m2, 'join', token, ...CONTAINERD));
  await importImages(lab, [await busyboxImage(TEST_IMAGE)]);
  await clientOf(lab);
  return new KubectlSession(path.join(lab.directory, 'admin.kubeconfig'), 'default');
}

/** Each machine gets a bridge for its pod CIDR, and a route to the other's. */
async function withReferencePlugins(lab: BareLab, setting: TrafficSetting, progress: Progress): Promise<void> {
  const k = setting.kubectl;
  await untilCondition(k, 'm2', 'Ready', /NetworkReady=false.*\/etc\/cni\/net\.d/);
  const ranges = (await k.ok('get nodes -o jsonpath={..podCIDR}')).split(' ');
  assert.deepEqual(ranges, ['10.244.0.0/24', '10.244.1.0/24']);
  for (const [i, machine] of lab.machines.entries()) {
    await sh(machine, WRITE_CONFIG, referenceConfig('bridge', [ranges[i]!]));
    await sh(machine, 'ip route add "$1" via "$2"', ranges[1 - i]!, lab.machines[1 - i]!.plan.address);
  }
  await k.ok('wait --for=condition=Ready nodes --all --timeout=120s');
  await runTrafficJob(setting, progress);
  await k.ok('delete pods --all');
  for (const [i, machine] of lab.machines.entries())
    await sh(machine, 'rm /etc/cni/net.d/*; ip link del cni0; ip route del "$1"', ranges[1 - i]!);
}

async function withFlannel(lab: BareLab, setting: TrafficSetting, progress: Progress): Promise<void> {
  const k = setting.kubectl;
  const { manifest, images } = await buildFlannel(progress);
  await importImages(lab, images);
  for (const node of setting.nodes) await untilCondition(k, node, 'Ready', /NetworkReady=false/);
  await progress.step("Flannel's manifest makes the nodes ready", async () => {
    const flannel = k.in('kube-flannel');
    assert.doesNotMatch((await flannel.run('apply -f -', { input: manifest })).stderr, /never called|error/i);
    await flannel.ok('rollout status daemonset/kube-flannel-ds --timeout=240s');
    await k.ok('wait --for=condition=Ready nodes --all --timeout=120s');
  });
  await runTrafficJob(setting, progress);
  await untilCondition(k, 'm2', 'NetworkUnavailable', /Flannel is running/);
  await k.ok('delete pods --all');
}

async function withDisagreeingNodes([m1]: readonly LabMachine[], k: KubectlSession): Promise<void> {
  const change = ['settings', 'set', '--machine', 'm2', '--network-plugin', 'troupe'];
  assert.match((await runOn(m1!, ...change)).stderr, /cannot be changed on m2.*kubectl drain/);
  await k.ok('drain m2 --ignore-daemonsets --force');
  await mustRunOn(m1!, ...change);
  await untilCondition(k, 'm1', 'DataPathReady', /pods cannot reach those on m2/);
  const { stdout } = await runOn(m1!, 'doctor');
  assert.match(stdout, /on m1, pods cannot reach those on m2.*same --network-plugin/s);
  const volumes = [{ name: 'cni', hostPath: { path: '/etc/cni/net.d' } }];
  const installer = podOn('installer', 'm2', { volumeMounts: [{ name: 'cni', mountPath: '/cni' }] }, { volumes });
  assert.match((await k.run('create -f -', { input: JSON.stringify(installer) })).stderr, /never called on node m2:/);
  await until(
    () => k.ok('get events --field-selector involvedObject.name=installer'),
    (events) => events.includes('CNIPluginNotUsed'),
    DEADLINE_MS,
  );
}

export async function checkTwoMachines({ progress, teardown }: Omit<PlatformContext, 'note'>): Promise<void> {
  const lab = await BareLab.start({ machines: 2, hasEngine: false, onPowerChange: () => {} });
  teardown(() => lab.stop());
  try {
    await lab.ready();
    const kubectl = await createCluster(lab, progress);
    const setting = {
      kubectl,
      nodes: ['m1', 'm2'],
      outside: (script: string) => sh(lab.machines[1]!, script),
    } as const;
    await withReferencePlugins(lab, setting, progress);
    if (onPath('go')) await withFlannel(lab, setting, progress);
    else reportSkip('Flannel', 'Go is not installed');
    await progress.step('Nodes that disagree are reported', () => withDisagreeingNodes(lab.machines, kubectl));
    await progress.step('troupe reset', async () => {
      for (const machine of lab.machines.toReversed()) await mustRunOn(machine, 'reset', '--yes');
      assert.doesNotMatch(await sh(lab.machines[0]!, 'nft list tables; ip address'), /troupe|198\.18\.|veth/);
    });
  } catch (error) {
    progress.print(lastLogLines(lab.machines));
    throw error;
  }
}
