/**
 * The queue that delays a pod's packets. It gets only those that the fault's nftables rule assigns to its class, so
 * that the delay ends when the kernel expires that rule: netem has no timeout of its own.
 */
import type { NetworkNamespace } from '../../node-agent/containers/pod-interfaces.js';
import { findSystemExecutable } from '../../runtime/programs/find-executable.js';
import { runInPod } from './run-in-pod.js';

const HANDLE = '7470:';
export const DELAYED_CLASS = `${HANDLE}2`;
/** netem drops what does not fit. Its default would add loss to 200 ms at 5,000 packets a second. */
const QUEUED_PACKETS_MAX = 10_000;
const ALL_TO_FIRST_BAND = Array.from({ length: 16 }, () => 0).join(' ');

const REMOVE = `"$program" qdisc del dev "$device" root handle ${HANDLE}`;

/** Replaces the idle queue of an earlier fault. Rejects with the cause and the fix, and leaves nothing then. */
export async function addDelayQueue(namespace: NetworkNamespace, address: string, delayMs: number): Promise<void> {
  if (!findSystemExecutable('tc'))
    throw new Error('latency needs the program tc on the node: install iproute2, or iproute-tc on Fedora');
  const script = `${REMOVE} 2> /dev/null
    "$program" qdisc add dev "$device" root handle ${HANDLE} prio bands 2 priomap ${ALL_TO_FIRST_BAND} || exit
    "$program" qdisc add dev "$device" parent ${DELAYED_CLASS} netem limit ${QUEUED_PACKETS_MAX} delay ${delayMs}ms && exit
    ${REMOVE}; exit 1`;
  await runInPod(namespace, address, 'tc', script).catch(({ message }: Error) => {
    throw new Error(explainRefusal(message));
  });
}

/** Drops the packets that are still in the queue. */
export async function removeDelayQueue(namespace: NetworkNamespace, address: string): Promise<void> {
  await runInPod(namespace, address, 'tc', REMOVE);
}

function explainRefusal(message: string): string {
  if (/qdisc kind is unknown|RTNETLINK answers: No such file/.test(message))
    return "the node's kernel lacks netem: install its modules sch_netem and sch_prio, or use drop-packets";
  if (/NLM_F_REPLACE needed|Exclusivity flag on|File exists/.test(message))
    return "the pod's interface has a queueing discipline of its own: use drop-packets";
  return `failed to add a queue to the pod's interface: ${message}`;
}
