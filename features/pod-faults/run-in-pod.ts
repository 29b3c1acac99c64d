/** Runs the node's networking tools in a pod's network namespace. */
import type { NetworkNamespace } from '../../node-agent/containers/pod-interfaces.js';
import { runExecutable } from '../../node-agent/network/executables.js';
import { namespaceFileOf } from '../../node-agent/network/network-namespace.js';
import { findSystemExecutable } from '../../runtime/programs/find-executable.js';

const FIND_DEVICE = `program=$2; set -f -- $("$1" -o address show to "$3"); device=$2
[ -n "$device" ] || { echo "the pod's network namespace is not visible to the agent" >&2; exit 1; }`;

/**
 * Runs a shell script in which `$program` is the tool's path, and `$device` the interface with the pod's `address`. It
 * does not run without that interface: a PID may have been reused, or be that of an engine in a virtual machine.
 * Rejects with the first line of the error.
 */
export async function runInPod(
  namespace: NetworkNamespace,
  address: string,
  program: 'nft' | 'tc',
  script: string,
  input = '',
): Promise<void> {
  const programs = ['ip', program].map((name) => findSystemExecutable(name) ?? name);
  const command = ['/bin/sh', '-c', `${FIND_DEVICE}\n${script}`, 'sh', ...programs, address];
  await runExecutable('nsenter', [`--net=${namespaceFileOf(namespace)}`, ...command], input).catch((error: Error) => {
    throw new Error(error.message.split('\n')[0]);
  });
}
