/** Removes everything that one cluster has in a CRI runtime, without knowing its nodes or pods. */
import { removePodSlices } from '../cgroups/pod-cgroup.js';
import { CriRuntime, type CriRuntimeOptions } from './cri-runtime.js';
import { uninstallCniPlugin } from './cni-plugin.js';
import { CriClient } from './cri-client.js';
import { cri } from './methods.js';
import { queryRuntimeFacts } from './runtime-facts.js';
import { type Labels, labels } from '../containers/identity.js';

type ClusterOptions = Omit<CriRuntimeOptions, 'nodeName'>;

async function withClient<T>(
  { socketPath, clock }: ClusterOptions,
  work: (client: CriClient) => Promise<T>,
): Promise<T> {
  const client = new CriClient(socketPath, clock);
  return work(client).finally(() => client.close());
}

const listSandboxes = async (client: CriClient, wanted: Labels) =>
  (await client.call(cri.listSandboxLabels, { filter: { labels: wanted } })).items ?? [];

/** Returns the names of this cluster's nodes that have sandboxes in the runtime. Throws RuntimeError. */
export async function nodesInCri(options: ClusterOptions): Promise<string[]> {
  const found = await withClient(options, (client) => listSandboxes(client, { [labels.cluster]: options.clusterId }));
  return [...new Set(found.flatMap((sandbox) => sandbox.labels?.[labels.node] ?? []))];
}

/** The runtime has killed the sandbox by then, but keeps its record. */
const isCniFailure = ({ message }: Error): boolean => /failed to destroy network/.test(message);

/**
 * Also removes Troupe's CNI plug-in, unless another cluster uses it. An installed one may need its own pods or the API,
 * which are gone; `warn` then gets one line. Idempotent. Throws RuntimeError.
 */
export async function removeClusterFromCri(
  options: ClusterOptions,
  warn: (line: string) => void = () => {},
): Promise<{ containers: number; sandboxes: number }> {
  const removed = { containers: 0, sandboxes: 0 };
  for (const nodeName of await nodesInCri(options)) {
    const runtime = new CriRuntime({ ...options, nodeName });
    try {
      const { containers, sandboxes } = await runtime.list();
      await Promise.all(containers.map(({ id }) => runtime.removeContainer(id)));
      const failures: Error[] = [];
      const note = (error: Error) => (isCniFailure(error) ? void failures.push(error) : Promise.reject(error));
      await Promise.all(sandboxes.map(({ id }) => runtime.removeSandbox(id).catch(note)));
      if (failures[0])
        warn(
          `Warning: the CNI plug-in failed to release the addresses of ${failures.length} stopped pods; the next start tries again: ${failures[0].message}`,
        );
      removed.containers += containers.length;
      removed.sandboxes += sandboxes.length - failures.length;
    } finally {
      await runtime.close();
    }
  }
  await withClient(options, async (client) => {
    const { cni, info } = await queryRuntimeFacts(client);
    if ((await listSandboxes(client, { [labels.type]: 'sandbox' })).length === 0) uninstallCniPlugin(cni);
    if (info.cgroupDriver === 'systemd') await removePodSlices().catch(() => {});
  });
  return removed;
}
