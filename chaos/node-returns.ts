/** Tells when the node of a fault is back, in a cluster with a supervisor. The other checks may not depend on it. */
import type { FaultStatus } from '../schemas/chaos/faults-api.js';
import type { ClusterAdmin } from '../server/admin/cluster-admin.js';
import type { Action } from './actions.js';

/** Whether the fault takes a node or its agent away. `target` is the kind of part that it has hit. */
export const affectsNodes = (action: Action, target: string): boolean =>
  action.kind === 'outage' || (action.kind === 'kill' && target === 'agent');

export class NodeReturns {
  #last: { readonly beganMs: number; readonly status: FaultStatus } | undefined;
  #isAsking = false;

  constructor(
    private readonly admin: Pick<ClusterAdmin, 'status'>,
    private readonly monotonic: () => number,
  ) {}

  /**
   * Whether the node, or each node of the site, was seen running and answering after `sinceMs`. Call it repeatedly: each
   * call may start the request that a later one judges.
   */
  isBackSince(name: string, sinceMs: number): boolean {
    const isBack = this.#last !== undefined && this.#last.beganMs >= sinceMs && isUp(name, this.#last.status);
    if (!isBack && !this.#isAsking) void this.#ask();
    return isBack;
  }

  async #ask(): Promise<void> {
    this.#isAsking = true;
    const beganMs = this.monotonic();
    const status = await this.admin.status().catch(() => undefined);
    if (status) this.#last = { beganMs, status };
    this.#isAsking = false;
  }
}

function isUp(name: string, { supervisor, processes }: FaultStatus): boolean {
  const nodes = supervisor?.parts.filter((part) => part.kind === 'node' && (part.name === name || part.site === name));
  const answers = (node: string): boolean => processes.some(({ role, name: own }) => role === 'agent' && own === node);
  return nodes?.every((node) => node.state === 'running' && answers(node.name)) ?? false;
}
