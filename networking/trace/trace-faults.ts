/** The chaos faults that are active on the path of a trace. A frozen pod even accepts connections. */
import { activePodFaults } from '../../schemas/chaos/active-pod-faults.js';
import { nodeOutageOf } from '../../schemas/chaos/node-outage.js';
import type { Node, Pod } from '../../schemas/meta/object.js';
import { formatTime } from '../../schemas/meta/time.js';
import { type ApiReader, FORBIDDEN, ignoreCodes, NOT_FOUND } from './api-reader.js';
import type { Explanation } from './failure-text.js';

export interface TracedFault extends Explanation {
  readonly pod: Pod;
  /** The pod serves nothing meanwhile. Other faults only delay or drop some of its packets. */
  readonly isBlocking: boolean;
}

const NODES_MAX = 20;
const NAMED_MAX = 3;

/** The outages of nodes that the user may not read are left out. Throws the reader's errors. */
export async function readFaults(reader: ApiReader, pods: readonly Pod[], nowMs: number): Promise<TracedFault[]> {
  const names = [...new Set(pods.flatMap(({ spec }) => spec.nodeName ?? []))].slice(0, NODES_MAX);
  const read = (name: string) =>
    ignoreCodes(reader, [FORBIDDEN, NOT_FOUND], reader.get<Node>(`/api/v1/nodes/${encodeURIComponent(name)}`));
  const nodes = await Promise.all(names.map(read));
  return pods.flatMap((pod) => faultsOf(pod, nodes[names.indexOf(pod.spec.nodeName ?? '')], nowMs));
}

export function faultsOf(pod: Pod, node: Node | undefined, nowMs: number): TracedFault[] {
  const { name, namespace } = pod.metadata;
  const own = activePodFaults(pod, nowMs).map(({ action, description, endsAtMs }) => ({
    pod,
    isBlocking: action === 'isolate' || action === 'freeze',
    says: `pod ${name} is ${description} until ${formatTime(endsAtMs)}`,
    remedy: `wait, or end it with troupe chaos calm -n ${namespace}`,
  }));
  const outage = node && nodeOutageOf(node);
  if (!outage || nowMs < outage.startsAtMs || nowMs >= outage.endsAtMs) return own;
  const effect = outage.action === 'power-off' ? 'powered off' : 'cut off';
  const says = `node ${pod.spec.nodeName} of pod ${name} is ${effect} until ${formatTime(outage.endsAtMs)}`;
  return [{ pod, isBlocking: true, says, remedy: 'wait, or end it with troupe chaos calm' }, ...own];
}

/** Returns undefined without a fault. */
export function explainFaults(faults: readonly TracedFault[]): Explanation | undefined {
  const named = faults.slice(0, NAMED_MAX).map(({ says }) => says);
  const more = faults.length > NAMED_MAX ? [`${faults.length - NAMED_MAX} more`] : [];
  return faults[0] && { says: `a chaos fault is active: ${[...named, ...more].join('; ')}`, remedy: faults[0].remedy };
}

export const isBlocked = (faults: readonly TracedFault[], pod: Pod | undefined): boolean =>
  faults.some((fault) => fault.isBlocking && fault.pod.metadata.uid === pod?.metadata.uid);
