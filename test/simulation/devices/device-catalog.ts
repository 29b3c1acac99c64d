/** The devices of the simulation, and an independent model of which allocations can coexist. */
import type { AllocatedDevice } from '../../../schemas/messages/prepared-claims.js';
import { aClaimTemplate, aDeviceClass, aRequest, aSlice, selecting } from '../../harness/fixtures/device-objects.js';

/** Each has a class and a template of the same name. */
export const DEVICE_KINDS = ['local', 'remote', 'share', 'whole', 'half', 'rare'] as const;
export type DeviceKind = (typeof DEVICE_KINDS)[number];

const SHARES = 2;

const device = (kind: DeviceKind, number: number, more: object = {}) => ({
  name: `${kind}-${number}`,
  attributes: { kind: { string: kind } },
  ...more,
});

const consuming = (value: string) => ({ consumesCounters: [{ counterSet: 'card', counters: { halves: { value } } }] });

export const requestsFor = (kind: DeviceKind) => ({
  requests: [aRequest(kind, kind === 'share' ? { capacity: { requests: { slots: '1' } } } : {})],
});

/** Returns the objects by the path of their collection. */
export function catalogOf(nodes: readonly string[]): (readonly [path: string, object: object])[] {
  const card = { allNodes: true, pool: { name: 'card', generation: 1, resourceSliceCount: 2 } };
  const share = device('share', 1, { allowMultipleAllocations: true, capacity: { slots: { value: String(SHARES) } } });
  const slices = [
    ...nodes.map((nodeName) => aSlice(nodeName, [device('local', 1)], { nodeName })),
    aSlice('fabric', [device('remote', 1), device('remote', 2), device('rare', 1), share], { allNodes: true }),
    aSlice('card', undefined, { ...card, sharedCounters: [{ name: 'card', counters: { halves: { value: '2' } } }] }),
    aSlice(
      'parts',
      [device('whole', 1, consuming('2')), device('half', 1, consuming('1')), device('half', 2, consuming('1'))],
      card,
    ),
  ];
  const classOf = (kind: string) =>
    aDeviceClass(kind, {
      ...selecting(`device.attributes["gpu.example.com"].kind == "${kind}"`),
      extendedResourceName: `example.com/${kind}`,
    });
  return [
    ...slices.map((slice) => ['resourceslices', slice] as const),
    ...DEVICE_KINDS.map((kind) => ['deviceclasses', classOf(kind)] as const),
    ...DEVICE_KINDS.map(
      (kind) => ['namespaces/default/resourceclaimtemplates', aClaimTemplate(kind, requestsFor(kind))] as const,
    ),
  ];
}

/** Returns a device that these uses, each by another claim, overcommit. */
export function findOvercommitted(uses: readonly AllocatedDevice[]): string | undefined {
  for (const [id, same] of Map.groupBy(uses, ({ pool, device: name }) => `${pool}/${name}`))
    if (same.length > (id.includes('share') ? SHARES : 1)) return id;
  const has = (kind: DeviceKind) => uses.some(({ device: name }) => name.startsWith(kind));
  return has('whole') && has('half') ? 'the partitioned card' : undefined;
}

/** Whether a device of this kind is free beside these uses. */
export function hasFree(kind: DeviceKind, uses: readonly AllocatedDevice[], nodes: readonly string[]): boolean {
  const pools = kind === 'local' ? nodes : [kind === 'whole' || kind === 'half' ? 'card' : 'fabric'];
  const names = [`${kind}-1`, ...(kind === 'remote' || kind === 'half' ? [`${kind}-2`] : [])];
  const fits = (pool: string, name: string) =>
    !findOvercommitted([...uses, { request: '', driver: '', pool, device: name }]);
  return pools.some((pool) => names.some((name) => fits(pool, name)));
}
