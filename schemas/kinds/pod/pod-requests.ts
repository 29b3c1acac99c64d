/**
 * Computes the resources and host ports that a pod needs on its node. The scheduler and the node agent's admission
 * check share this code. Pure.
 */
import type { HostPort } from '../../messages/auction.js';
import type { Container, PodSpec } from '../../meta/object.js';
import { milliOf, valueOf } from '../../meta/quantity.js';

/** Resource name → amount: millicores of cpu, whole units of everything else. */
export type Amounts = Readonly<Record<string, number>>;
type Sum = Record<string, number>;

/** The amounts in a list of quantities such as `requests` or `allocatable`. */
export function amountsOf(list: object | undefined): Sum {
  const amounts: Sum = {};
  for (const [name, quantity] of Object.entries(list ?? {})) {
    amounts[name] = name === 'cpu' ? milliOf(quantity as string) : valueOf(quantity as string);
  }
  return amounts;
}

function add(total: Sum, more: Amounts): void {
  for (const name in more) total[name] = (total[name] ?? 0) + (more[name] ?? 0);
}

function maximize(total: Sum, min: Amounts): void {
  for (const name in min) total[name] = Math.max(total[name] ?? 0, min[name] ?? 0);
}

/**
 * Returns the sum over containers and sidecars or, if larger, the peak of any init container plus the sidecars started
 * before it.
 */
function aggregate(spec: PodSpec, amountsOfOne: (container: Container) => Sum): Sum {
  const total: Sum = {};
  for (const container of spec.containers) add(total, amountsOfOne(container));
  const sidecars: Sum = {};
  const peak: Sum = {};
  for (const container of spec.initContainers ?? []) {
    const own = amountsOfOne(container);
    add(own, sidecars);
    maximize(peak, own);
    if (container.restartPolicy === 'Always') add(sidecars, amountsOfOne(container));
  }
  add(total, sidecars);
  maximize(total, peak);
  return total;
}

/**
 * Returns the pod's total limits. An unlimited resource is missing or 0, and containers without a limit contribute
 * nothing.
 */
export function podLimits(spec: PodSpec): Sum {
  const total = aggregate(spec, ({ resources }) => amountsOf(resources?.limits));
  Object.assign(total, amountsOf(spec.resources?.limits));
  const overhead = amountsOf(spec.overhead);
  for (const name in overhead) if (total[name]) total[name] += overhead[name]!;
  return total;
}

/**
 * Returns the pod's total requests, including overhead. `defaults` has the amounts assumed for a container without a
 * request.
 */
export function podRequests(spec: PodSpec, unspecified: Amounts = {}): Sum {
  const total = aggregate(spec, ({ resources }) => ({ ...unspecified, ...amountsOf(resources?.requests) }));
  // Pod-level requests (KEP-2837) override the sum of the containers' requests.
  Object.assign(total, amountsOf(spec.resources?.requests));
  add(total, amountsOf(spec.overhead));
  return total;
}

/**
 * Returns the host ports of containers and sidecars. For hostNetwork pods, defaulting has already set each port's
 * hostPort.
 */
export function hostPortsOf(spec: PodSpec): HostPort[] {
  const sidecars = (spec.initContainers ?? []).filter(({ restartPolicy }) => restartPolicy === 'Always');
  return [...spec.containers, ...sidecars].flatMap(({ ports = [] }: Container) =>
    ports.flatMap(({ hostPort, hostIP, protocol }) =>
      hostPort ? [{ ip: hostIP || '0.0.0.0', protocol: protocol ?? 'TCP', port: hostPort }] : [],
    ),
  );
}
