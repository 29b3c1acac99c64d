/** Varies the order in which new pods reach the scheduler. In a nearly full cluster, it decides which of them fit. */
import { sleep } from '../../../runtime/process/clock.js';
import type { AdmissionPlugin } from '../../../runtime/writes/admission-plugin.js';
import type { Node, Pod } from '../../../schemas/meta/object.js';
import { milliOf } from '../../../schemas/meta/quantity.js';
import type { World } from '../../world/world.js';

const DELAY_MS_MAX = 500;

/** The seed modulo 3 selects the order: random, small pods first, or large pods first. */
export function arrivalOrder(world: World, nodes: readonly Node[]): AdmissionPlugin {
  const random = world.random('arrivals');
  const shares = ['cpu', 'memory'].map((name) => {
    const largest = Math.max(1, ...nodes.map(({ status }) => milliOf(status?.allocatable?.[name] ?? 0)));
    return ({ spec }: Pod) =>
      spec.containers.reduce((sum, { resources }) => sum + milliOf(resources?.requests?.[name] ?? 0), 0) / largest;
  });
  return {
    name: 'ArrivalOrder',
    handles: ({ definition, operation, subresource }) =>
      definition.type === 'pods' && operation === 'CREATE' && !subresource,
    check({ object }) {
      const size = Math.min(1, Math.max(...shares.map((shareOf) => shareOf(object as Pod))));
      return sleep(world.nature.clock, DELAY_MS_MAX * [random.next(), size, 1 - size][world.seed % 3]!);
    },
  };
}
