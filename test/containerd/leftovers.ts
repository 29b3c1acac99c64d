/** Finds what pods have left on a bare machine. */
import type { BareMachine } from './bare-machine.js';

/** The first of the ten host ports that the rules are searched for. */
export const HOST_PORT = 8_090;

/** `$1` is the node's data directory, and the other arguments are pods' UIDs. */
const SCRIPT = `
ip -o link show type veth
grep -E " ($1/|/run/troupe/|/var/lib/kubelet/pods/)" /proc/mounts || true
ls -d /run/troupe/cni/* "$1"/cri/*/* "$1"/pods/* 2> /dev/null || true
shift
for uid; do ls -d /sys/fs/cgroup/troupe/*/pod$uid /sys/fs/cgroup/*/troupe/*/pod$uid 2> /dev/null || true; done
nft list ruleset | grep -w '${HOST_PORT / 10}[0-9]' || true
for process in /proc/[0-9]*; do
  if [ "$process/ns/mnt" -ef /proc/$$/ns/mnt ] && grep -qs containerd-shim "$process/comm"; then echo "shim $process"; fi
done
for socket in /run/troupe/containerd-*/containerd.sock; do
  [ ! -S "$socket" ] || ctr --address "$socket" --namespace k8s.io containers list --quiet
done
`;

/** Returns a line for each interface, mount, file, cgroup, host port, shim and container. */
export const findLeftovers = (
  machine: BareMachine,
  dataDirectory: string,
  podUids: readonly string[] = [],
): Promise<string> => machine.sh(SCRIPT, dataDirectory, ...podUids);
