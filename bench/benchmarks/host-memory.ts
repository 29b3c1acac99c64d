/** Measures the memory that a host retains for each further pod, with its Events. */
import { fileURLToPath } from 'node:url';
import { waitFor } from '../../test/harness/deadlines.js';
import { median } from '../harness/distribution.js';
import type { Figure } from '../harness/report.js';
import { H2Connection } from '../load/h2-connection.js';
import { answerOf } from '../load/request.js';
import { GrowingCluster } from '../scale-out/growing-cluster.js';
import { createNamespaces, NAMESPACES, rollOut } from '../scale-out/large-pods.js';

/** The first rollout warms the host up and fills its bounded caches. The second is measured. */
const REPLICAS = Math.ceil(Number(process.env['BENCH_PODS'] ?? 8_000) / NAMESPACES.length);
const PODS = REPLICAS * NAMESPACES.length;
const PODS_PER_NODE = 100;
const HEAP_PROBE = fileURLToPath(new URL('../../test/harness/cluster/heap-probe.js', import.meta.url));
/** Rounds differ by the dead bytes that wait for the next compaction. */
const ROUNDS = Number(process.env['BENCH_ROUNDS'] ?? 3);

interface PerPod {
  readonly retainedBytes: number;
  readonly jsonBytes: number;
  readonly events: number;
}

const inKilobytes = (bytes: number): string => `${(bytes / 1_000).toFixed(1)} kB`;

export async function hostMemory(say: (text: string) => void): Promise<readonly Figure[]> {
  const rounds: PerPod[] = [];
  while (rounds.length < ROUNDS) rounds.push(await measureRound(say));
  const medianOf = (field: keyof PerPod): number => median(rounds.map((round) => round[field]));
  const each = rounds.map(({ retainedBytes }) => inKilobytes(retainedBytes)).join(', ');
  return [
    {
      name: "The only host's retained memory per pod",
      value: inKilobytes(medianOf('retainedBytes')),
      limit: `${inKilobytes(medianOf('jsonBytes'))} (the pod as JSON)`,
      ratio: medianOf('retainedBytes') / medianOf('jsonBytes'),
      note: `${medianOf('events').toFixed(1)} Events per pod; median of ${each}`,
    },
  ];
}

async function measureRound(say: (text: string) => void): Promise<PerPod> {
  const cluster = await GrowingCluster.start((2 * PODS) / PODS_PER_NODE, ['--expose-gc', '--import', HEAP_PROBE]);
  const connection = await H2Connection.open(cluster.targets[0]!);
  const retainedAfter = async (name: string): Promise<number> => {
    say(`starting ${PODS} pods`);
    await rollOut(connection, name, REPLICAS);
    await cluster.untilEventsWritten();
    return readRetainedBytes(cluster);
  };
  try {
    await createNamespaces(connection);
    const before = await retainedAfter('first');
    const eventsBefore = await cluster.commitsOfEvents();
    const retainedBytes = ((await retainedAfter('second')) - before) / PODS;
    const events = ((await cluster.commitsOfEvents()) - eventsBefore) / PODS;
    const list = await answerOf(connection, `/api/v1/namespaces/${NAMESPACES[0]}/pods`);
    return { retainedBytes, jsonBytes: JSON.stringify(list).length / (2 * REPLICAS), events };
  } finally {
    connection.close();
    await cluster.stop();
  }
}

async function readRetainedBytes({ hosts: [host] }: GrowingCluster): Promise<number> {
  const printed = (): string[] => host!.output.match(/(?<=retained bytes: )\d+/g) ?? [];
  const count = printed().length;
  host!.signal('SIGUSR2');
  await waitFor(() => printed().length > count);
  return Number(printed().at(-1));
}
