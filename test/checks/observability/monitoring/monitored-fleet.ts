/** A fleet of three lab machines with real containers. The third drops all inbound connections. */
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { ClusterClient } from '../../../../client/cluster-client.js';
import type { Progress } from '../../../../server/process/progress.js';
import { machineSuite, unpackPackage } from '../../../../tools/debian-package.js';
import type { BareLab } from '../../../../tools/lab/bare-lab.js';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';
import { KubectlSession } from '../../../harness/cluster/kubectl-session.js';
import { loadTestImage } from '../../../harness/lab/load-test-image.js';
import { type CommandOutcome, mustRunOn, parseJoinToken, runOn } from '../../../harness/lab/machine-commands.js';
import { shell } from '../../../harness/lab/machine-shell.js';
import { clientOf, cutPower, sees } from '../../../harness/lab/scenario.js';
import type { FaultContext } from '../../../harness/problems/fault-objects.js';
import { PrometheusApi } from './prometheus-api.js';

export interface MonitoredFleet {
  /** The control-plane node. */
  readonly hub: LabMachine;
  readonly k: KubectlSession;
  readonly client: ClusterClient;
  readonly prometheus: PrometheusApi;
  readonly context: FaultContext;
  /** Runs `troupe` on the hub as an administrator. */
  readonly troupe: (...args: readonly string[]) => Promise<CommandOutcome>;
  /** Writes a file on the hub, and returns its path there. */
  readonly write: (name: string, text: string) => string;
}

const PACKAGES = ['prometheus', 'prometheus-alertmanager', 'prometheus-node-exporter'];
const DROP = 'iifname "eth0" ct state new drop;';
const FIREWALL = `table inet edge {
  chain in { type filter hook input priority -10; ${DROP} }
  chain through { type filter hook forward priority -10; ${DROP} }
}`;

/** Debian's packages, unpacked and not installed. */
const serversRoot = path.resolve(import.meta.dirname, '../../../..', 'prometheus');
export const serversPath = path.join(serversRoot, 'usr', 'bin');

export async function unpackServers(progress: Progress, packages = PACKAGES): Promise<void> {
  const suite = machineSuite();
  if (!suite) throw new Error('this check needs Debian');
  mkdirSync(serversRoot, { recursive: true });
  for (const name of packages.filter((program) => !existsSync(path.join(serversPath, program))))
    await progress.step(`Fetching Debian's ${name}`, () =>
      unpackPackage(serversRoot, { name, suite, withDependencies: false }),
    );
}

export async function createMonitoredFleet(lab: BareLab): Promise<MonitoredFleet> {
  const [hub, failing, firewalled] = lab.machines as [LabMachine, LabMachine, LabMachine];
  // Alertmanager reads its templates from there. The mount is private to the machine.
  shell(hub, `mount -t overlay overlay -o 'lowerdir=${serversRoot}/usr/share:/usr/share' /usr/share`);
  shell(firewalled, `echo '${FIREWALL}' | /usr/sbin/nft -f -`);
  const image = await loadTestImage(lab.machines);
  // With the default socket, the agent writes to /var/log, as on a real machine. Both are private to the machine.
  shell(hub, 'mount -t tmpfs tmpfs /var/log');
  const init = await runOn(
    hub.withEnvironment({ DOCKER_HOST: 'unix:///run/docker.sock' }),
    'init',
    '--runtime',
    'docker',
  );
  assert.equal(init.code, 0, init.stderr);
  const token = parseJoinToken(await mustRunOn(hub, 'machines', 'token', '--uses', '2'));
  for (const machine of [failing, firewalled]) await mustRunOn(machine, 'join', token, '--runtime', 'docker');
  await sees(hub, ['m1 control', 'm2 pods', 'm3 pods']);
  const client = await clientOf(lab);
  const k = new KubectlSession(path.join(lab.directory, 'admin.kubeconfig'));
  const admin = hub.withEnvironment({ KUBECONFIG: '/etc/troupe/admin.kubeconfig' });
  const context: FaultContext = {
    kubectl: (args, input = '') => k.ok(args, { input, timeoutMs: 200_000 }),
    troupe: async (args) => (await runOn(admin, ...args)).stdout,
    image,
    node: { name: failing.plan.name, stop: async () => cutPower(failing), start: async () => failing.powerOn() },
  };
  const write = (name: string, text: string): string => {
    writeFileSync(hub.fileIn(`var/lib/${name}`), text);
    return `/var/lib/${name}`;
  };
  return {
    hub,
    k,
    client,
    prometheus: new PrometheusApi(client),
    context,
    troupe: (...args) => runOn(admin, ...args),
    write,
  };
}
