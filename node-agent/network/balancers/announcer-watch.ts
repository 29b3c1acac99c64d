/** Watches the nodes for whose load balancer addresses this node is the standby. */
import type { Clock } from '../../../runtime/process/clock.js';
import type { PodRangeItem } from '../../../schemas/messages/pod-ranges-feed.js';
import { PATH_PROBE_PORT } from '../../../schemas/sites/neighbors.js';
import { pathTargetsOf } from '../../healing/choose-neighbors.js';
import { PathWatch } from '../../healing/path-watch.js';
import type { TcpProbes, TcpTarget } from '../../healing/site-network.js';

export interface AnnouncerWatchDependencies {
  readonly clock: Clock;
  readonly probes: Pick<TcpProbes, 'reaches'>;
  rangeOf(node: string): PodRangeItem | undefined;
  isOnLocalNetwork(address: string): boolean;
  onChange(): void;
}

export class AnnouncerWatch {
  readonly #paths = new Map<string, PathWatch>();

  constructor(private readonly deps: AnnouncerWatchDependencies) {}

  watch(nodes: ReadonlySet<string>): void {
    for (const [node, path] of this.#paths) {
      if (nodes.has(node)) continue;
      path.stop();
      this.#paths.delete(node);
    }
    for (const node of nodes) if (!this.#paths.has(node)) this.#paths.set(node, this.#createPath(node));
  }

  /** Whether the node's kernel has stopped answering. One that still answers may also still answer for its addresses. */
  isGone(node: string): boolean {
    return this.#paths.get(node)?.state === 'broken' && this.#targetsOf(node).length > 0;
  }

  #createPath(node: string): PathWatch {
    const { clock, probes } = this.deps;
    const onChange = (): void => this.deps.onChange();
    return new PathWatch({ clock, probes, targets: () => this.#targetsOf(node), pods: () => [], onChange });
  }

  /** The address cannot move to another network, whose link may also be metered. */
  #targetsOf(node: string): TcpTarget[] {
    const range = this.deps.rangeOf(node);
    if (!range?.machine || !this.deps.isOnLocalNetwork(range.machine)) return [];
    return [{ address: range.machine, port: PATH_PROBE_PORT }, ...pathTargetsOf(range)];
  }
}
