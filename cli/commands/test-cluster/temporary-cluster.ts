/** Starts the embedded cluster of `troupe up` for one test run, and waits until a test can rely on it. */
import { conditionOf } from '../../../schemas/meta/conditions.js';
import type { Condition, KubeObject } from '../../../schemas/meta/object.js';
import { type EmbeddedCluster, startEmbeddedCluster } from '../../../server/embedded/embedded-cluster.js';
import type { MachineOptions } from '../../../server/node/machine.js';
import { Progress } from '../../../server/process/progress.js';
import { openLog } from './open-log.js';
import type { Definition } from '../../../chaos/test-cluster/read-definitions.js';
import { admissionFlagsOf, type TestClusterOptions } from './test-cluster-options.js';
import { untilCached } from './until-cached.js';

/** The output is the command's, so the node does not report that its network works. */
class WarningsOnly extends Progress {
  override print(line: string): void {
    if (!line.startsWith('The data path test passed')) super.print(line);
  }
}

/** Throws a one-line Error, after stopping whatever was started. */
export async function startTemporaryCluster(
  dataDirectory: string,
  options: TestClusterOptions,
  definitions: readonly Definition[],
): Promise<EmbeddedCluster> {
  const progress = new WarningsOnly();
  const isApiOnly = options.controllers === 'none';
  const { runtime = 'simulated', nodes = isApiOnly ? 0 : 1 } = options;
  const logger = openLog(dataDirectory, options.logFile);
  const machine: MachineOptions =
    runtime === 'simulated'
      ? { runtime, nodes, skipsProbeDelays: options.skipProbeDelays }
      : await (await import('./real-node.js')).prepareRealNode(runtime, dataDirectory, progress);
  const cluster = await startEmbeddedCluster({
    stallLimit: 'off', // A restart would lose the objects, and run the user's command again.
    dataDirectory,
    apiHost: '127.0.0.1',
    apiPorts: [0],
    machine,
    access: { ...admissionFlagsOf(options), disableCrdBundles: options.disableCrdBundles },
    fastReplacement: 'off', // Tests of operators expect Kubernetes' timing.
    isEphemeral: true,
    isApiOnly,
    omitsItemTypeMeta: true,
    logger,
    progress,
    onFatal({ message }) {
      progress.print(`troupe: the test cluster failed: ${message}`);
      process.exit(1);
    },
  });
  try {
    await cluster.settled;
    if (!isApiOnly) await untilPodsCanRun(cluster, nodes);
    if (definitions.length > 0)
      await (await import('./install-definitions.js')).installDefinitions(cluster.kubeconfigPath, definitions);
    return cluster;
  } catch (error) {
    await cluster.stop();
    throw error;
  }
}

async function untilPodsCanRun({ caches }: EmbeddedCluster, count: number): Promise<void> {
  const exists = async (type: string, key: string) => {
    const cache = await caches.of(type);
    await untilCached(cache, `${type}/${key}`, () => cache.get(key) !== undefined);
  };
  await exists('serviceaccounts', 'default/default');
  await exists('configmaps', 'default/kube-root-ca.crt');
  const nodes = await caches.of('nodes');
  await untilCached(nodes, 'the nodes to register', () => nodes.list().length === count);
  for (const { key } of nodes.list())
    await untilCached(nodes, `node ${key} to be ready`, () => isSchedulable(nodes.get(key)?.object));
}

/** A node that is short of disk space or memory counts as ready: waiting would not help, and its taints say why. */
function isSchedulable(node: KubeObject | undefined): boolean {
  const taints = (node?.spec?.taints ?? []) as readonly { readonly key: string }[];
  const ready = conditionOf(node?.status?.conditions as readonly Condition[] | undefined, 'Ready');
  return ready?.status === 'True' && !taints.some(({ key }) => key === 'node.kubernetes.io/not-ready');
}
