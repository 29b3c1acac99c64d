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

/** Also removes the CNI plug-in, unless another cluster uses it. Idempotent. Throws RuntimeError. */
export async function removeClusterFromCri(
  options: ClusterOptions,
): Promise<{ containers: number; sandboxes: number }> {
  const removed = { containers: 0, sandboxes: 0 };
  for (const nodeName of await nodesInCri(options)) {
    const runtime = new CriRuntime({ ...options, nodeName });
    try {
      const { containers, sandboxes } = await runtime.list();
      await Promise.all(containers.map(({ id }) => runtime.removeContainer(id)));
      await Promise.all(sandboxes.map(({ id }) => runtime.removeSandbox(id)));
      removed.containers += containers.length;
      removed.sandboxes += sandboxes.length;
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
