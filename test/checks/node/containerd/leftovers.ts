/** Finds what pods have left on a bare machine. */
import type { BareMachine } from '../../../harness/platforms/bare-machine.js';

/** The first of the ten host ports that the rules are searched for. */
export const HOST_PORT = 8_090;

/** By kind, a script that prints a line for each. `$data` is the node's directory, and the arguments are pods' UIDs. */
const SEARCHES = {
  interface: 'ip -o link show type veth',
  'network namespace': 'grep " /run/troupe/.*/netns/" /proc/mounts',
  'runtime mount': 'grep " /run/troupe/" /proc/mounts | grep -v /netns/',
  'volume mount': 'grep -E " ($data/|/var/lib/kubelet/pods/)" /proc/mounts',
  file: 'ls -d /run/troupe/cni/* "$data"/cri/*/* "$data"/pods/*',
  cgroup: `for uid; do find /sys/fs/cgroup -maxdepth 4 -name "*pod$(echo $uid | tr - '?')*"; done`,
  'host port': `nft list ruleset | grep -w '${HOST_PORT / 10}[0-9]'`,
  shim: `for process in /proc/[0-9]*; do
    [ "$process/ns/mnt" -ef /proc/$$/ns/mnt ] && grep -l containerd-shim "$process/comm"
  done`,
  'sandbox or container': 'each_ctr containers list --quiet',
  snapshot: 'each_ctr snapshots list | grep -w Active',
};

export const LEFTOVER_KINDS = Object.keys(SEARCHES);

const SCRIPT = `
set +e
# npm puts an unrelated nft on the PATH.
PATH=/usr/sbin:/sbin:$PATH
data=$1
shift
each_ctr() {
  for socket in /run/troupe/containerd-*/containerd.sock; do
    [ ! -S "$socket" ] || ctr --address "$socket" --namespace k8s.io "$@" || echo 'ctr failed'
  done
}
${Object.entries(SEARCHES)
  .map(([kind, search]) => `{ ${search}; } 2> /dev/null | sed 's/^/${kind}: /'`)
  .join('\n')}
`;

/** Returns a line of the form `KIND: WHAT` for each. */
export const findLeftovers = (
  machine: BareMachine,
  dataDirectory: string,
  podUids: readonly string[] = [],
): Promise<string> => machine.sh(SCRIPT, dataDirectory, ...podUids);
