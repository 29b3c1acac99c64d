/** Checks the life of a machine with systemd: installation, workloads, networkd, a reboot and removal. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { globSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import { TEST_IMAGE } from '../../../harness/cluster/images.js';
import { runMainJob } from '../platforms/main-job.js';
import { assertKeepsContainers, assertRestoresPods, untilServiceAnswers } from './recovery.js';
import { untilInMachine, fetchKubeconfig, type Step, type StepContext } from './systemd-step.js';

const build = path.resolve(import.meta.dirname, '../../../..');
const IMAGE_ARCHIVE = '/var/tmp/image.tar';

/** Builds the .deb of this checkout, and returns its path. */
async function buildPackage(): Promise<string> {
  await promisify(execFile)(process.execPath, [path.join(build, 'tools/package/main.js'), 'deb']);
  const newestFirst = (a: string, b: string) => statSync(b).mtimeMs - statSync(a).mtimeMs;
  return globSync(path.join(build, 'packages', 'troupe_*_amd64.deb')).toSorted(newestFirst)[0]!;
}

async function installPackage({ server, note }: StepContext): Promise<void> {
  await server.write('/var/tmp/troupe.deb', readFileSync(await buildPackage()));
  await server.run('apt-get install -y --reinstall /var/tmp/troupe.deb');
  note(await server.run(`echo "Linux $(uname -r), $(systemctl --version | head -1 | cut -d ' ' -f 1,2)"`));
}

async function buildTestImage({ server }: StepContext): Promise<void> {
  await server.run(`
    mkdir -p /var/tmp/image/bin /var/tmp/image/tmp
    cd /var/tmp/image
    cp /usr/bin/busybox bin
    chroot . /bin/busybox --install -s /bin
    tar -c . | docker import -c 'ENV PATH=/bin' - ${TEST_IMAGE}`);
}

export const install: Step = async (context) => {
  const { server, note } = context;
  await Promise.all([installPackage(context), buildTestImage(context)]);
  const engine = await server.run(`docker info -f '{{.ServerVersion}} {{.CgroupDriver}} {{.CgroupVersion}}'`);
  assert.match(engine, / systemd 2$/);
  note(`Docker ${engine.split(' ')[0]}`);
};

export const installWithoutDocker: Step = async (context) => {
  const { server, note } = context;
  await buildTestImage(context);
  await server.run(`docker save -o ${IMAGE_ARCHIVE} ${TEST_IMAGE}; dpkg --remove docker.io docker-cli`);
  await server.reboot(); // Docker leaves its bridge, rules, kernel modules and sysctls.
  await installPackage(context);
  assert.equal(await server.run('command -v dockerd || ip -o link show type bridge'), '');
  note(`containerd ${await server.run("containerd --version | cut -d ' ' -f 3")}`);
};

async function initWith({ server, k }: StepContext, flags: string, runtime: RegExp): Promise<void> {
  assert.match(await server.run(`troupe init ${flags}`), /Cluster \S+ is running/);
  await fetchKubeconfig(server);
  await k.ok('wait --for=condition=Ready node/vm');
  assert.match(await k.ok('get node vm -o jsonpath={.status.nodeInfo.containerRuntimeVersion}'), runtime);
}

export const init: Step = (context) => initWith(context, '', /^docker:/);

export const initWithContainerd: Step = async (context) => {
  await initWith(context, '--runtime containerd', /^containerd:/);
  await context.server.run(`troupe image import ${IMAGE_ARCHIVE}`);
};

/** Waits until the main job's client reaches its Service by name, and checks that IPVS forwards it. */
async function assertService(context: StepContext): Promise<void> {
  const { k, server } = context;
  const job = k.in('main-job');
  await untilServiceAnswers(context);
  const address = await job.ok('get service web -o jsonpath={.spec.clusterIP}');
  const counters = await server.run(`ipvsadm -Ln --stats -t ${address}:80`);
  assert.match(counters, /^TCP +\S+ +[1-9]/m, `IPVS has forwarded no connection:\n${counters}`);
}

export const mainJob: Step = async (context) => {
  await runMainJob({ kubectl: context.k, ingress: `127.0.0.1:${context.server.ports.ingress}` }, context.progress);
  await assertService(context);
};

export const networkd: Step = async (context) => {
  // The agent is frozen, so it cannot restore what networkd deletes.
  const [before, after] = (
    await context.server.run(`
      freezer=/sys/fs/cgroup/system.slice/troupe-machine.service/cgroup.freeze
      trap 'echo 0 > $freezer' EXIT
      ip rule; echo ---
      echo 1 > $freezer
      systemctl restart systemd-networkd
      /usr/lib/systemd/systemd-networkd-wait-online
      ip rule`)
  ).split('\n---\n');
  assert.match(before!, /fwmark/);
  assert.equal(after, before);
  await assertService(context);
};

export const restart: Step = (context) =>
  assertKeepsContainers(context, () => context.server.run('systemctl restart troupe-machine'));

export const reboot: Step = async (context) => {
  await assertRestoresPods(context, () => context.server.reboot());
  await assertService(context);
};

/** As Raspberry Pi OS boots. */
export const withoutMemoryCgroup: Step = async ({ server, k }) => {
  await server.reboot('cgroup_disable=memory');
  await untilInMachine(
    () => k.run(`get node vm -o jsonpath={.status.conditions[?(@.type=="ResourceLimitsUnenforced")]}`),
    ({ stdout }) => stdout.includes('"True"') && stdout.includes('cgroup_enable=memory'),
  );
  await untilInMachine(
    () => k.run('get events --field-selector involvedObject.name=limited,reason=LimitNotEnforced -o name'),
    ({ stdout }) => stdout !== '',
  );
};

/** Prints what a node has left on the machine. */
export const LIST_TRACES = `
  systemctl list-units --plain --no-legend 'troupe*' 'docker-*.scope' 'cri-containerd-*'
  systemctl --failed --no-legend
  find /sys/fs/cgroup /run/systemd /etc/systemd -name 'troupe*' -o -name 50-troupe.conf
  if command -v docker > /dev/null; then docker ps --all --quiet; fi
  pgrep -af '/run/troupe/[c]ontainerd-|[c]ontainerd-shim|[b]undle/main.js|[h]aproxy|[t]roupe-dns-' || true
  ipvsadm --save -n
  ip -o link show type veth
  ip netns
  { ip rule; ip -o link; nft list tables; cat /proc/mounts; ls /etc /var/lib; } | grep -E 'fwmark|troupe' || true
  # All clusters of a machine share the directory of the CNI plug-in.
  find /run -maxdepth 3 -path '/run/troupe?*' ! -path /run/troupe/cni`;

export const reset: Step = async ({ server }) => {
  await server.run('troupe reset --yes');
  assert.equal(await server.run(LIST_TRACES), '');
};
