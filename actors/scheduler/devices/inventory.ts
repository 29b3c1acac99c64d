/** The published devices, by node. Pools are assembled when they are first needed after a change. */
import type { LabeledNode } from '../../../schemas/meta/node-terms.js';
import { buildPool, type Device, type DevicePool, reaches } from './device-pool.js';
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
  readonly #pools = new Map<string, DevicePool>();

  constructor(private readonly views: Pick<DeviceViews, 'slices' | 'taintRules'>) {}

  /** Call when a slice of the pool has changed, or without an ID when a DeviceTaintRule has. */
  invalidate(poolId?: string): void {
    if (poolId === undefined) this.#pools.clear();
    else this.#pools.delete(poolId);
  }

  pool(id: string): DevicePool | undefined {
    const known = this.#pools.get(id);
    if (known) return known;
    const slices = [...this.views.slices.by('pool', id)];
    if (slices.length === 0) return undefined;
    const rules = [...this.views.taintRules.all()].map(([, rule]) => rule);
    const pool = buildPool(slices, rules);
    this.#pools.set(id, pool);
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
      .map((id) => this.pool(id)!)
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
