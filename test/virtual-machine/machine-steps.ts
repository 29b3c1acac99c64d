/** Checks the life of a machine with systemd: installation, workloads, networkd, a reboot and removal. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { globSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import { TEST_IMAGE } from '../harness/images.js';
import { runMainJob } from '../platforms/main-job.js';
import { assertResized } from './cgroup-steps.js';
import { eventually, fetchKubeconfig, type Step, type StepContext } from './systemd-step.js';

const build = path.resolve(import.meta.dirname, '..', '..');

/** Builds the .deb of this checkout, and returns its path. */
export async function buildPackage(): Promise<string> {
  await promisify(execFile)(process.execPath, [path.join(build, 'tools/package/main.js'), 'deb']);
  const newestFirst = (a: string, b: string) => statSync(b).mtimeMs - statSync(a).mtimeMs;
  return globSync(path.join(build, 'packages', 'troupe_*_amd64.deb')).toSorted(newestFirst)[0]!;
}

export async function install({ server, note }: StepContext, file: string): Promise<void> {
  await server.write('/var/tmp/troupe.deb', readFileSync(file));
  await server.run(`
    apt-get install -y --reinstall /var/tmp/troupe.deb
    mkdir -p /var/tmp/image/bin /var/tmp/image/tmp
    cd /var/tmp/image
    cp /usr/bin/busybox bin
    chroot . /bin/busybox --install -s /bin
    tar -c . | docker import -c 'ENV PATH=/bin' - ${TEST_IMAGE}`);
  const engine = await server.run(`docker info -f '{{.ServerVersion}} {{.CgroupDriver}} {{.CgroupVersion}}'`);
  assert.match(engine, / systemd 2$/);
  const system = await server.run(`echo "Linux $(uname -r), $(systemctl --version | head -1 | cut -d ' ' -f 1,2)"`);
  note(`${system}, Docker ${engine.split(' ')[0]}`);
}

export const init: Step = async ({ server, k }) => {
  assert.match(await server.run('troupe init'), /Cluster \S+ is running/);
  await fetchKubeconfig(server);
  await k.ok('wait --for=condition=Ready node/vm');
};

/** Waits until the main job's client reaches its Service by name, and checks that IPVS forwards it. */
async function assertService({ k, server }: StepContext): Promise<void> {
  const job = k.in('main-job');
  await eventually(
    () => job.run('exec client -- timeout 20 wget -qO- http://web'),
    ({ stdout }) => stdout.startsWith('web-'),
  );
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

export const reboot: Step = async (context) => {
  const { server, k } = context;
  const job = k.in('main-job');
  const word = await job.ok('exec client -- cat /data/word');
  await server.reboot();
  await eventually(
    () => job.run('exec client -- cat /data/word'),
    ({ stdout }) => stdout === word,
  );
  await assertService(context);
  await eventually(
    () =>
      k.run(
        'get pod limited -o jsonpath={.status.containerStatuses[0].restartCount},{.status.containerStatuses[0].ready}',
      ),
    ({ stdout }) => /^[1-9]\d*,true$/.test(stdout),
  );
  await assertResized(context);
  const ingress = ['wget', '-qO-', '-Y', 'off', '--header', 'Host: web.example'];
  const request = () =>
    promisify(execFile)('busybox', [...ingress, `http://127.0.0.1:${server.ports.ingress}/`], { timeout: 60_000 });
  await eventually(
    () => request().catch((error: Error) => ({ stdout: error.message })),
    ({ stdout }) => stdout.startsWith('web-'),
  );
};

/** As Raspberry Pi OS boots. */
export const withoutMemoryCgroup: Step = async ({ server, k }) => {
  await server.reboot('cgroup_disable=memory');
  await eventually(
    () => k.run(`get node vm -o jsonpath={.status.conditions[?(@.type=="ResourceLimitsUnenforced")]}`),
    ({ stdout }) => stdout.includes('"True"') && stdout.includes('cgroup_enable=memory'),
  );
  await eventually(
    () => k.run('get events --field-selector involvedObject.name=limited,reason=LimitNotEnforced -o name'),
    ({ stdout }) => stdout !== '',
  );
};

export const reset: Step = async ({ server }) => {
  await server.run('troupe reset --yes');
  const traces = `
    systemctl list-units --plain --no-legend 'troupe*'
    find /sys/fs/cgroup /run/systemd /etc/systemd -name 'troupe*' -o -name 50-troupe.conf
    docker ps --all --quiet
    ipvsadm --save -n
    { ip rule; nft list tables; ls /etc /var/lib; } | grep -E 'fwmark|troupe' || true`;
  assert.equal(await server.run(traces), '');
};
