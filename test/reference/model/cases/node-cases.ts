/** Generates random nodes with zones, racks, unusual labels, taints and sizes, so that every rule is exercised. */
import type { SeededRandom } from '../../../../simulator/world/seeded-random.js';
import type { Node, Taint } from '../objects.js';

export const ZONE = 'topology.kubernetes.io/zone';
export const HOSTNAME = 'kubernetes.io/hostname';
export const RACK = 'example.com/rack';
/** A property that every object inherits. It must count as a label only where it was set explicitly. */
export const ODD_KEY = 'constructor';
export const GPU = 'example.com/gpu';

export const ZONES = ['z1', 'z2', 'z3'] as const;
export const RACKS = ['r1', 'r2', 'r3', 'r4'] as const;
export const DISKS = ['ssd', 'hdd'] as const;
/** Some of these parse as numbers only in some languages. */
export const GENERATIONS = ['3', '4', '12', '007', '1e3', '0x10', '', '5.5', 'x'] as const;

export const TAINTS: readonly Taint[] = [
  { key: 'dedicated', value: 'a', effect: 'NoSchedule' },
  { key: 'dedicated', value: 'b', effect: 'NoSchedule' },
  { key: 'dedicated', value: 'a', effect: 'PreferNoSchedule' },
  { key: 'broken', effect: 'NoExecute' },
  { key: 'broken', effect: 'NoSchedule' },
];
const CORDON: Taint = { key: 'node.kubernetes.io/unschedulable', effect: 'NoSchedule' };

export function randomLabels(random: SeededRandom, name: string): Record<string, string> {
  const labels: Record<string, string> = {};
  if (random.chance(0.96)) labels[HOSTNAME] = name;
  if (random.chance(0.88)) labels[ZONE] = random.pick(ZONES);
  if (random.chance(0.6)) labels[RACK] = random.pick(RACKS);
  if (random.chance(0.8)) labels['disk'] = random.pick(DISKS);
  if (random.chance(0.5)) labels['generation'] = random.pick(GENERATIONS);
  if (random.chance(0.1)) labels[ODD_KEY] = random.pick(ZONES);
  return labels;
}

/** Generates taints and sometimes a cordon, with or without the taint that the node controller adds for it. */
export function randomRefusals(random: SeededRandom): NonNullable<Node['spec']> {
  const taints: Taint[] = [];
  if (random.chance(0.14)) taints.push(random.pick(TAINTS));
  if (random.chance(0.05)) taints.push(random.pick(TAINTS));
  if (random.chance(0.95)) return { taints };
  return { taints: random.chance(0.5) ? [...taints, CORDON] : taints, unschedulable: true };
}

export function randomAllocatable(random: SeededRandom): Record<string, string> {
  const allocatable: Record<string, string> = {
    cpu: random.pick(['1', '2500m', '4', '8']),
    memory: random.pick(['1Gi', '4096Mi', '8Gi']),
    pods: random.pick(['3', '8', '110', '110']),
  };
  if (random.chance(0.7)) allocatable['ephemeral-storage'] = random.pick(['2Gi', '10G']);
  if (random.chance(0.4)) allocatable[GPU] = random.pick(['1', '2', '4']);
  if (random.chance(0.2)) allocatable['hugepages-2Mi'] = '64Mi';
  return allocatable;
}

export function randomNode(random: SeededRandom, name: string): Node {
  const allocatable = randomAllocatable(random);
  return {
    metadata: { name, uid: `node-${name}`, labels: randomLabels(random, name) },
    spec: randomRefusals(random),
    status: random.chance(0.95) ? { allocatable, capacity: allocatable } : { capacity: allocatable },
  };
}
