/** Removes a cluster's pods from a CRI runtime, and stops the containerd that Troupe runs for it. */
import { nodesInCri, removeClusterFromCri } from '../../node-agent/cri/cluster-cleanup.js';
import { CriRuntime } from '../../node-agent/cri/cri-runtime.js';
import { performRootTask } from '../../node-agent/root-work/root-tasks.js';
import { SystemClock } from '../../runtime/process/clock.js';
import { silentLogger } from '../../runtime/process/logger.js';
import { criEndpointOf } from '../node/runtimes/cri-endpoint.js';
import { type CriRuntimeName, describeRuntime } from '../flags/runtime-name.js';
import type { RuntimeCleanup } from './runtime-cleanup.js';

export function criCleanup(name: CriRuntimeName, dataDirectory: string, clusterId: string): RuntimeCleanup {
  const endpoint = criEndpointOf(name, dataDirectory);
  const options = { ...endpoint.options, clusterId, clock: new SystemClock(), logger: silentLogger };
  return {
    title: describeRuntime(name),
    usesSystemLogs: true,
    reach: () => endpoint.reach(),
    asRoot: performRootTask,
    nodeNames: () => nodesInCri(options),
    openDriver: (nodeName) => new CriRuntime({ ...options, nodeName, isGuest: true }),
    async removeAll(warn) {
      const removed = await removeClusterFromCri(options, warn);
      await endpoint.containerd?.stop();
      return removed;
    },
    close: () => {},
  };
}
