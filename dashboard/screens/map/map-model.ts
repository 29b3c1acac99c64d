/** Arranges nodes and pods for the map. Pure. */
import { podCells } from '../../../schemas/kinds/pod/pod-columns.js';
import { podRequests } from '../../../schemas/kinds/pod/pod-requests.js';
import type { Pod } from '../../../schemas/meta/object.js';
import { amountText } from '../../../schemas/placement/amounts.js';
import { SITE_LABEL } from '../../../schemas/sites/site.js';
import type { NodeSum, ResourceAmounts } from '../../../schemas/windows/node-sums.js';
import { objectStatus } from '../../../health/object-status.js';
import type { Health, ObjectStatus } from '../../../schemas/windows/row-health.js';
import type { Tone } from '../../ui/status.js';

export const GROUPINGS = [
  { value: 'topology.kubernetes.io/zone', label: 'Zone' },
  { value: SITE_LABEL, label: 'Site' },
  { value: 'topology.kubernetes.io/region', label: 'Region' },
  { value: 'node.kubernetes.io/instance-type', label: 'Instance type' },
] as const;

export type Measure = 'cpu' | 'memory';
export const MEASURE_NAMES: Readonly<Record<Measure, string>> = { cpu: 'CPU', memory: 'Memory' };

export const amountOf = (amounts: ResourceAmounts, measure: Measure): number =>
  measure === 'cpu' ? amounts.cpuMillis : amounts.memoryBytes;

/** The requested fraction of the node. Undefined if the user may not read the node. */
export function shareOf({ node, requests }: NodeSum, measure: Measure): number | undefined {
  const allocatable = node && amountOf(node.allocatable, measure);
  return allocatable ? amountOf(requests, measure) / allocatable : undefined;
}

/** `1.5 of 4 cores` or `512Mi of 16Gi`. */
export function usageText({ node, requests }: NodeSum, measure: Measure): string {
  const amounts = [requests, ...(node ? [node.allocatable] : [])].map((each) => amountOf(each, measure));
  if (measure === 'memory') return amounts.map((bytes) => amountText(measure, bytes)).join(' of ');
  const cores = amounts.map((millis) => Number((millis / 1_000).toFixed(2)));
  return `${cores.join(' of ')} ${cores.at(-1) === 1 ? 'core' : 'cores'}`;
}

export const toneOf = (health: Health): Tone => (health === 'progressing' ? 'progress' : health);

export const nodeStatusText = ({ node }: NodeSum): string =>
  node?.status.replace('Ready,SchedulingDisabled', node.health === 'warning' ? 'Cordoned' : 'Ready, cordoned') ?? '';

export const unhealthyPods = ({ health }: NodeSum): number => (health.error ?? 0) + (health.warning ?? 0);

/** The worse of the node's own state and that of its pods. */
export function troubleOf({ node, health }: NodeSum): 'error' | 'warning' | undefined {
  if (node?.health === 'error' || health.error) return 'error';
  return node?.health === 'warning' || health.warning ? 'warning' : undefined;
}

export interface NodeGroup {
  /** Empty for nodes without the label. */
  readonly name: string;
  readonly nodes: readonly NodeSum[];
}

const collator = new Intl.Collator('en', { numeric: true });
const byName = (a: { readonly name: string }, b: { readonly name: string }): number => collator.compare(a.name, b.name);

export const sortNodes = (nodes: readonly NodeSum[]): NodeSum[] => nodes.toSorted(byName);

/** Keeps the order of the nodes. Those without the label come last. */
export function groupNodes(nodes: readonly NodeSum[], label: string): NodeGroup[] {
  const groups = new Map<string, NodeSum[]>();
  for (const sum of nodes) {
    const name = sum.node && Object.hasOwn(sum.node.labels, label) ? sum.node.labels[label]! : '';
    if (!groups.get(name)?.push(sum)) groups.set(name, [sum]);
  }
  return [...groups]
    .map(([name, members]) => ({ name, nodes: members }))
    .sort((a, b) => Number(!a.name) - Number(!b.name) || byName(a, b));
}

export interface MapPod extends ObjectStatus {
  readonly key: string;
  readonly node: string;
  readonly requests: ResourceAmounts;
}

export function toMapPod(pod: Pod): MapPod {
  const { metadata, spec } = pod;
  const [, , printed] = podCells(pod, 0);
  const { cpu = 0, memory = 0 } = podRequests(spec);
  return {
    key: `${metadata.namespace}/${metadata.name}`,
    node: spec.nodeName ?? '',
    requests: { cpuMillis: cpu, memoryBytes: memory },
    ...objectStatus('pods', pod, String(printed)),
  };
}

/** Selects the pods that hold their requests. */
export const NOT_TERMINATED = 'status.phase!=Succeeded,status.phase!=Failed';
