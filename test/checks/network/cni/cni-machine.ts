/** Prepares a machine of a check for CNI plug-ins, without touching the host's directories. */
import path from 'node:path';
import { startBareMachine } from '../../../harness/platforms/bare-machine.js';
import { startTroupe } from '../../../harness/cluster/troupe-process.js';
import { importTestImage } from '../../../harness/platforms/import-test-image.js';
import type { PlatformContext } from '../../../harness/platforms/platform.js';
import { referencePlugins } from './programs.js';

/** A shell script for the machine's mount namespace. `$1` is the directory of the reference plug-ins. */
export const INSTALL_PLUGINS = `
mkdir /run/opt /run/opt-work
mount -t overlay -o lowerdir=/opt,upperdir=/run/opt,workdir=/run/opt-work overlay /opt
rm -rf /opt/cni /etc/cni
mkdir -p /opt/cni/bin /etc/cni/net.d
for name in bandwidth bridge host-local loopback macvlan portmap ptp; do ln -s "$1/$name" /opt/cni/bin; done`;

/** A shell script that makes `$1` the machine's only CNI configuration. containerd does not notice such a move. */
export const WRITE_CONFIG = 'printf %s "$1" > /etc/cni/next && mv /etc/cni/next /etc/cni/net.d/10-check.conflist';

/** `subnets` has one range for each IP family. Without `portmap` among `chained`, host ports are up to Troupe. */
export function referenceConfig(
  type: 'bridge' | 'ptp' | 'macvlan',
  subnets: readonly string[],
  chained: readonly object[] = [],
): string {
  const routes = subnets.map((subnet) => ({ dst: subnet.includes(':') ? '::/0' : '0.0.0.0/0' }));
  const ipam = { type: 'host-local', dataDir: '/run/cni', ranges: subnets.map((subnet) => [{ subnet }]), routes };
  const plugin = { type, ipam, ...(type === 'bridge' && { isGateway: true, hairpinMode: true }) };
  return JSON.stringify({ cniVersion: '1.0.0', name: 'check', plugins: [plugin, ...chained] });
}

/** Runs `troupe up` on a new machine without a CNI configuration. `setUp` may cover its containerd with another. */
export async function startCniMachine(context: Omit<PlatformContext, 'note'>, firstFlags: string[], setUp = '') {
  const { progress } = context;
  const machine = await startBareMachine(setUp);
  context.teardown(() => machine.stop());
  await machine.sh(`mount -t tmpfs tmpfs /var/lib; ${INSTALL_PLUGINS}`, await referencePlugins(progress));
  const [data, as] = [path.join(machine.directory, 'data'), { entering: machine.entering }];
  const up = (...flags: string[]) =>
    startTroupe(context, { runtime: 'containerd', data, as, flags, api: '0.0.0.0:6443' });
  const troupe = await progress.step('troupe up', () => up(...firstFlags));
  await importTestImage(troupe, machine.directory);
  await troupe.kubectl.ok('wait --for=jsonpath={.spec.podCIDR} nodes --all --timeout=120s');
  const node = await troupe.kubectl.ok('get nodes -o jsonpath={.items[0].metadata.name}');
  return { machine, troupe, node, up, data, as };
}
