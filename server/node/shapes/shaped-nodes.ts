/** Assigns a shape to each simulated node. Deterministic: the same file and count give the same nodes. */
import { readFileSync } from 'node:fs';
import type { SimulatedShape } from '../../../node-agent/node/simulated-fleet.js';
import { milliOf, valueOf } from '../../../schemas/meta/quantity.js';
import { SeededRandom } from '../../process/seeded-random.js';
import { type NodeShape, type NodeShapes, parseNodeShapes } from './node-shapes.js';
import { ShapesError } from './shapes-error.js';

const ZONE = 'topology.kubernetes.io/zone';
const SHAPE = 'node.troupe.dev/shape';
const NODES_MAX = 10_000;

/** Reads the shapes from a file. Throws a one-line ShapesError that names the file. */
export function loadShapedNodes(file: string, nodes: number | undefined): readonly SimulatedShape[] {
  try {
    return assignShapes(parseNodeShapes(readFileSync(file)), nodes);
  } catch (error) {
    throw new ShapesError(`${file}: ${(error as Error).message}`);
  }
}

/** Returns one shape per node, interleaved as evenly as possible. `nodes` may be omitted if every shape has a count. */
export function assignShapes({ seed, shapes }: NodeShapes, nodes: number | undefined): readonly SimulatedShape[] {
  const counts = countsOf(shapes, nodes);
  const total = counts.reduce((sum, count) => sum + count, 0);
  const given = shapes.map(() => 0);
  return Array.from({ length: total }, (_, index) => {
    const chosen = mostBehind(counts, given, (index + 1) / total);
    return simulatedShape(shapes[chosen]!, given[chosen]!++, new SeededRandom(seed * NODES_MAX + index));
  });
}

function mostBehind(counts: readonly number[], given: readonly number[], share: number): number {
  let chosen = 0;
  for (let i = 1; i < counts.length; i++) {
    if (counts[i]! * share - given[i]! > counts[chosen]! * share - given[chosen]!) chosen = i;
  }
  return chosen;
}

function countsOf(shapes: readonly NodeShape[], nodes: number | undefined): number[] {
  const counted = shapes.reduce((sum, { count = 0 }) => sum + count, 0);
  const weights = shapes.reduce((sum, { count, weight }) => sum + (count === undefined ? weight : 0), 0);
  const isShared = shapes.some(({ count }) => count === undefined);
  if (nodes === undefined && isShared) throw new ShapesError('--nodes is required because not every shape has a count');
  const total = nodes ?? counted;
  if (total < 1 || total > NODES_MAX)
    throw new ShapesError(`the shapes add up to ${total} nodes, but the total must be from 1 to ${NODES_MAX}`);
  const rest = total - counted;
  if (rest < 0 || (rest > 0 && weights === 0))
    throw new ShapesError(`--nodes is ${total}, but the shapes' counts add up to ${counted}`);
  const shares = shapes.map(({ count, weight }) =>
    count === undefined && weights > 0 ? (rest * weight) / weights : 0,
  );
  const counts = shapes.map(({ count }, i) => count ?? Math.floor(shares[i]!));
  // Nodes left over after rounding down go to the shapes with the largest remainders.
  const byLoss = shares.map((share, i) => ({ i, loss: share % 1 })).sort((a, b) => b.loss - a.loss || a.i - b.i);
  const left = total - counts.reduce((sum, count) => sum + count, 0);
  for (const { i } of byLoss.slice(0, left)) counts[i]!++;
  return counts;
}

function simulatedShape(shape: NodeShape, number: number, random: SeededRandom): SimulatedShape {
  const { name, capacity, zones, labels, taints, startDelayMs, stopDelayMs, failureRate } = shape;
  const zone = zones[number % zones.length];
  return {
    node: {
      capacity,
      labels: { [SHAPE]: name, ...(zone === undefined ? {} : { [ZONE]: zone }), ...labels },
      ...(taints.length > 0 ? { taints } : {}),
    },
    machine: {
      ...(capacity['cpu'] === undefined ? {} : { cpuCores: milliOf(capacity['cpu']) / 1_000 }),
      ...(capacity['memory'] === undefined ? {} : { memoryBytes: valueOf(capacity['memory']) }),
      startDelayMs,
      stopDelayMs,
      failureRate,
      draw: () => random.next(),
    },
  };
}
