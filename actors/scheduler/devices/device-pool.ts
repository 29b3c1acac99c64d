/** Assembles a pool of devices from its ResourceSlices. Pure. */
import type { IDevice, IDeviceTaint, IDeviceTaintRuleSpec } from '../../../schemas/api/resource-v1.js';
import { qualify } from '../../../schemas/kinds/devices/device-selector.js';
import { ruleSelects } from '../../../schemas/kinds/devices/device-taints.js';
import type { NodeTerm } from '../../../schemas/messages/auction.js';
import { type LabeledNode, matchesTerm } from '../../../schemas/meta/node-terms.js';
import { nanosOfQuantity } from '../../../schemas/meta/quantity.js';
import { poolIdOf, type Slice } from './device-views.js';

/** The nodes that can use a device: one by name, those that match a term, or all if neither is set. */
interface Reach {
  readonly nodeName: string | undefined;
  readonly terms: readonly NodeTerm[] | undefined;
}

/** Amounts in billionths, by `<counter set>/<counter>`. */
type Counters = ReadonlyMap<string, bigint>;

export interface Device {
  /** `<driver>/<pool>/<device>`. */
  readonly id: string;
  readonly pool: DevicePool;
  readonly spec: IDevice;
  readonly reach: Reach;
  /** By qualified name. Each value includes its type, so that constraints can compare them. */
  readonly attributes: ReadonlyMap<string, string>;
  /** Its own taints and those of DeviceTaintRules, except those without effect. */
  readonly taints: readonly IDeviceTaint[];
  readonly consumes: Counters;
}

export interface DevicePool {
  readonly id: string;
  readonly driver: string;
  readonly name: string;
  readonly devices: readonly Device[];
  readonly counters: Counters;
  /** Where its slices are accessible. */
  readonly reaches: readonly Reach[];
  /** Why none of its devices can be allocated. */
  readonly problem: string | undefined;
}

const reachOf = ({ nodeName, nodeSelector }: Pick<IDevice, 'nodeName' | 'nodeSelector'>): Reach => ({
  nodeName,
  terms: nodeSelector?.nodeSelectorTerms as readonly NodeTerm[] | undefined,
});

export const reaches = ({ nodeName, terms }: Reach, node: LabeledNode): boolean =>
  nodeName ? nodeName === node.name : (terms?.some((term) => matchesTerm(term, node)) ?? true);

type CounterValues = Readonly<Record<string, { readonly value?: string | number }>>;

const amountsOf = (set: string, counters: CounterValues): [string, bigint][] =>
  Object.entries(counters).map(([name, { value = 0 }]) => [`${set}/${name}`, nanosOfQuantity(value)]);

const attributesOf = ({ attributes = {} }: IDevice, driver: string): Device['attributes'] =>
  new Map(Object.entries(attributes).map(([name, value]) => [qualify(name, driver), JSON.stringify(value)]));

const hasDuplicates = (names: readonly string[]): boolean => new Set(names).size < names.length;

/** Only the slices of a pool's latest generation count. */
function latestOf(all: readonly Slice[]): Slice[] {
  const generation = all.reduce((latest, { pool }) => Math.max(latest, pool.generation ?? 0), 0);
  return all.filter(({ pool }) => (pool.generation ?? 0) === generation);
}

export function isComplete(all: readonly Slice[]): boolean {
  const slices = latestOf(all);
  return slices.length > 0 && slices.every(({ pool }) => pool.resourceSliceCount === slices.length);
}

function findProblem(slices: readonly Slice[], { devices, counters }: DevicePool): string | undefined {
  if (!isComplete(slices)) return 'is incomplete';
  if (hasDuplicates(devices.map(({ id }) => id))) return 'has two devices with the same name';
  if (hasDuplicates(slices.flatMap(({ sharedCounters = [] }) => sharedCounters.map(({ name }) => name))))
    return 'has two counter sets with the same name';
  const unknown = devices.flatMap(({ consumes }) => [...consumes.keys()]).find((name) => !counters.has(name));
  return unknown && `does not define the counter ${unknown}`;
}

/** `all` are the slices of one pool, at least one. */
export function buildPool(all: readonly Slice[], rules: readonly IDeviceTaintRuleSpec[]): DevicePool {
  const slices = latestOf(all).sort((a, b) => (a.name < b.name ? -1 : 1));
  const first = slices[0]!;
  const sets = slices.flatMap(({ sharedCounters = [] }) => sharedCounters);
  const pool = {
    id: poolIdOf(first),
    driver: first.driver,
    name: first.pool.name,
    devices: [] as Device[],
    counters: new Map(sets.flatMap(({ name, counters }) => amountsOf(name, counters))),
    reaches: slices.flatMap((slice) => (slice.perDeviceNodeSelection ? (slice.devices ?? []) : [slice])).map(reachOf),
    problem: undefined as string | undefined,
  };
  for (const slice of slices) {
    for (const spec of slice.devices ?? []) {
      const name = { driver: pool.driver, pool: pool.name, device: spec.name };
      const ruled = rules.filter((rule) => ruleSelects(rule, name)).map(({ taint }) => taint);
      const consumed = (spec.consumesCounters ?? []).flatMap((each) => amountsOf(each.counterSet, each.counters));
      pool.devices.push({
        id: `${pool.id}/${spec.name}`,
        pool,
        spec,
        reach: reachOf(slice.perDeviceNodeSelection ? spec : slice),
        attributes: attributesOf(spec, pool.driver),
        taints: [...(spec.taints ?? []), ...ruled].filter(({ effect }) => effect !== 'None'),
        consumes: new Map(consumed),
      });
    }
  }
  pool.problem = findProblem(slices, pool);
  return pool;
}
