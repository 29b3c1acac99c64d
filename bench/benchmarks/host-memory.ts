/** Measures the memory that a host retains for each further pod, with its Events. */
import { fileURLToPath } from 'node:url';
import { waitFor } from '../../test/harness/deadlines.js';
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

export async function hostMemory(say: (text: string) => void): Promise<readonly Figure[]> {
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
    const perPod = ((await retainedAfter('second')) - before) / PODS;
    const events = ((await cluster.commitsOfEvents()) - eventsBefore) / PODS;
    const list = await answerOf(connection, `/api/v1/namespaces/${NAMESPACES[0]}/pods`);
    const podBytes = JSON.stringify(list).length / (2 * REPLICAS);
    const inKilobytes = (bytes: number): string => `${(bytes / 1_000).toFixed(1)} kB`;
    const [value, limit] = [inKilobytes(perPod), `${inKilobytes(podBytes)} (the pod as JSON)`];
    const note = `${events.toFixed(1)} Events per pod`;
    return [{ name: "The only host's retained memory per pod", value, limit, ratio: perPod / podBytes, note }];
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
