/**
 * Computes a pod's resource requests. https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/,
 * https://kubernetes.io/docs/concepts/workloads/pods/init-containers/#resource-sharing-within-containers, sidecars
 * (KEP-753), pod overhead, pod-level resources (KEP-2837).
 */
import { type Cluster, type Container, type Node, type Pod, podsOn, type Quantities } from './objects.js';

const SYNTAX = /^([0-9]+)(?:\.([0-9]+))?(m|k|M|G|T|Ki|Mi|Gi|Ti)?$/;
const THOUSANDTHS: Readonly<Record<string, bigint>> = {
  m: 1n,
  k: 1_000_000n,
  M: 1_000_000_000n,
  G: 1_000_000_000_000n,
  T: 1_000_000_000_000_000n,
  Ki: 1_000n * 1024n,
  Mi: 1_000n * 1024n ** 2n,
  Gi: 1_000n * 1024n ** 3n,
  Ti: 1_000n * 1024n ** 4n,
};

/** Converts a quantity to thousandths of its unit, with exact arithmetic, rounding up. */
export function thousandthsOf(quantity: string | number): bigint {
  const match = SYNTAX.exec(String(quantity));
  if (!match) throw new Error(`not a quantity that the model knows: ${quantity}`);
  const [, whole = '', fraction = '', suffix = ''] = match;
  const scale = 10n ** BigInt(fraction.length);
  const exact = BigInt(whole + fraction) * (THOUSANDTHS[suffix] ?? 1_000n);
  return (exact + scale - 1n) / scale;
}

type Amounts = Map<string, bigint>;

function amountsOf(list: Quantities = {}): Amounts {
  return new Map(Object.entries(list).map(([name, quantity]) => [name, thousandthsOf(quantity)]));
}

const sumOf = (lists: readonly Amounts[]): Amounts => combined(lists, (a, b) => a + b);
const mostOf = (lists: readonly Amounts[]): Amounts => combined(lists, (a, b) => (a > b ? a : b));

function combined(lists: readonly Amounts[], combine: (a: bigint, b: bigint) => bigint): Amounts {
  const result: Amounts = new Map();
  for (const list of lists)
    for (const [name, amount] of list) result.set(name, combine(result.get(name) ?? 0n, amount));
  return result;
}

const isSidecar = ({ restartPolicy }: Container): boolean => restartPolicy === 'Always';
const requestsOf = ({ resources }: Container): Amounts => amountsOf(resources?.requests);
const ofThePod = (resource: string): boolean =>
  resource === 'cpu' || resource === 'memory' || resource.startsWith('hugepages-');

/** Returns the pod's peak requests over its lifetime. */
export function podRequests({ spec }: Pod): Amounts {
  const { containers, initContainers = [], overhead, resources } = spec;
  const whileRunning = sumOf([...containers, ...initContainers.filter(isSidecar)].map(requestsOf));
  // While an init container runs, the sidecars that were started before it run, too.
  const whileStarting = initContainers.map((container, i) =>
    sumOf([...initContainers.slice(0, i).filter(isSidecar), container].map(requestsOf)),
  );
  const needs = mostOf([whileRunning, ...whileStarting]);
  for (const [name, amount] of amountsOf(resources?.requests)) if (ofThePod(name)) needs.set(name, amount);
  return sumOf([needs, amountsOf(overhead)]);
}

/**
 * Returns one reason per insufficient resource, with `Too many pods` first. Resources that the pod does not request are
 * ignored.
 */
export function whyNoRoom(pod: Pod, node: Node, cluster: Cluster): string[] {
  const reasons: string[] = [];
  const allocatable = amountsOf(node.status?.allocatable ?? node.status?.capacity);
  const others = podsOn(node, cluster, pod);
  if (BigInt(others.length + 1) * 1_000n > (allocatable.get('pods') ?? 0n)) reasons.push('Too many pods');
  const taken = sumOf(others.map(podRequests));
  for (const [name, amount] of podRequests(pod)) {
    const left = (allocatable.get(name) ?? 0n) - (taken.get(name) ?? 0n);
    if (amount > 0n && amount > left) reasons.push(`Insufficient ${name}`);
  }
  return reasons;
}
