/** The published devices, by node. Pools are assembled when they are first needed after a change. */
import type { LabeledNode } from '../../../schemas/meta/node-terms.js';
import { buildPool, type Device, type DevicePool, isComplete, reaches } from './device-pool.js';
import { type DeviceViews, poolIdOf } from './device-views.js';

/** What one node can use. */
export interface NodeDevices {
  /** In the order in which they are tried: by pool, with the devices that have binding conditions last. */
  readonly devices: readonly Device[];
  /** The pools that are incomplete or invalid. Their devices are not listed. */
  readonly unusable: readonly DevicePool[];
}

const hasBindingConditions = ({ spec }: Device): boolean => (spec.bindingConditions?.length ?? 0) > 0;

export class Inventory {
  /** By ID, and then by the node whose part it is. `''` stands for the whole pool. */
  readonly #pools = new Map<string, Map<string, DevicePool>>();

  constructor(private readonly views: Pick<DeviceViews, 'slices' | 'taintRules'>) {}

  /** Call when a slice of the pool has changed, or without an ID when a DeviceTaintRule has. */
  invalidate(poolId?: string): void {
    if (poolId === undefined) this.#pools.clear();
    else this.#pools.delete(poolId);
  }

  /**
   * Returns the whole pool or, for a `node`, the pool without the slices of other nodes if that is complete. A node that
   * publishes under the name of another node's pool thus cannot hide that pool's devices.
   */
  pool(id: string, node = ''): DevicePool | undefined {
    const known = this.#pools.get(id)?.get(node);
    if (known) return known;
    const slices = [...this.views.slices.by('pool', id)];
    if (slices.length === 0) return undefined;
    const own = node ? slices.filter(({ nodeName = node }) => nodeName === node) : slices;
    const isWhole = own.length === slices.length || !isComplete(own);
    const rules = [...this.views.taintRules.all()].map(([, rule]) => rule);
    const pool = node && isWhole ? this.pool(id)! : buildPool(own, rules);
    this.#pools.set(id, (this.#pools.get(id) ?? new Map()).set(node, pool));
    return pool;
  }

  /** Returns the nodes to which a pool's slices are local, or undefined if others may use it too. */
  nodesOf(poolId: string): readonly string[] | undefined {
    const nodes = [...this.views.slices.by('pool', poolId)].map(({ nodeName = '' }) => nodeName);
    return nodes.includes('') ? undefined : nodes;
  }

  on(node: LabeledNode): NodeDevices {
    const { slices } = this.views;
    const ids = new Set([...slices.by('node', node.name), ...slices.by('node', '')].map(poolIdOf));
    const pools = [...ids]
      .sort()
      .map((id) => this.pool(id, node.name)!)
      .filter((pool) => pool.reaches.some((reach) => reaches(reach, node)));
    const devices = pools
      .flatMap((pool) => (pool.problem ? [] : pool.devices))
      .filter(({ reach }) => reaches(reach, node));
    return {
      devices: [...devices.filter((device) => !hasBindingConditions(device)), ...devices.filter(hasBindingConditions)],
      unusable: pools.filter(({ problem }) => problem),
    };
  }
}
