/** Prepares a machine of a check for CNI plug-ins, without touching the host's directories. */

/** A shell script for the machine's mount namespace. `$1` is the directory of the reference plug-ins. */
export const INSTALL_PLUGINS = `
mkdir /run/opt /run/opt-work
mount -t overlay -o lowerdir=/opt,upperdir=/run/opt,workdir=/run/opt-work overlay /opt
rm -rf /opt/cni /etc/cni
mkdir -p /opt/cni/bin /etc/cni/net.d
for name in bridge host-local loopback macvlan portmap ptp; do ln -s "$1/$name" /opt/cni/bin; done`;

/** A shell script that makes `$1` the machine's only CNI configuration. containerd does not notice such a move. */
export const WRITE_CONFIG = 'printf %s "$1" > /etc/cni/next && mv /etc/cni/next /etc/cni/net.d/10-check.conflist';

/** It has no `portmap`, so host ports are up to Troupe. */
export function referenceConfig(type: 'bridge' | 'ptp' | 'macvlan', subnet: string): string {
  const ipam = { type: 'host-local', dataDir: '/run/cni', ranges: [[{ subnet }]], routes: [{ dst: '0.0.0.0/0' }] };
  const plugin = { type, ipam, ...(type === 'bridge' && { isGateway: true, hairpinMode: true }) };
  return JSON.stringify({ cniVersion: '1.0.0', name: 'check', plugins: [plugin] });
}
