/** Connects the data path test to the node's output, its status and its data directory. */
import { dataPathLines } from '../../networking/services/data-path.js';
import { DataPathMonitor } from '../../node-agent/network/data-path/data-path-monitor.js';
import { recordTypes } from '../../node-agent/dns/message-format.js';
import { questionOf, upstreamQuery } from '../../node-agent/dns/upstream-query.js';
import { type DataPathState, TEST_SIGNAL, writeDataPathState } from './data-path-file.js';
import type { MachineDependencies } from './machine.js';
import { type MachineNetwork, persistDriver } from './machine-network.js';
import { CLUSTER_DOMAIN } from './node-dns.js';

export interface MachineDataPath {
  readonly monitor: Pick<DataPathMonitor, 'condition' | 'test'>;
  stop(): Promise<void>;
}

type DataPathDependencies = Pick<MachineDependencies, 'dataDirectory' | 'clusterId' | 'bus' | 'clock' | 'logger'> & {
  readonly progress: Pick<MachineDependencies['progress'], 'print'>;
};

/** No test runs until one is requested. */
export async function openDataPath(
  network: MachineNetwork,
  nameserver: { readonly address: string | undefined; readonly isExternal: boolean },
  onStatusChanged: () => void,
  { dataDirectory, clusterId, bus, clock, logger, progress }: DataPathDependencies,
): Promise<MachineDataPath> {
  const { address, isExternal } = nameserver;
  const question = questionOf(`kubernetes.default.svc.${CLUSTER_DOMAIN}`, recordTypes.A);
  const query = upstreamQuery(1, { question, checkingDisabled: false, wantsSignatures: false });
  const dns = address === undefined ? undefined : { address, query, isExternal };
  let state: DataPathState = { pid: process.pid, requests: 0 };
  let saved = Promise.resolve();
  const save = (next: DataPathState): Promise<void> => {
    state = next;
    saved = saved
      .then(() => writeDataPathState(dataDirectory, next))
      .catch((error: Error) =>
        logger.warn({ error: error.message }, 'failed to save the result of the data path test'),
      );
    return saved;
  };
  async function findFirewallProblems() {
    const firewall = await import('../../node-agent/network/firewall/firewall-problems.js');
    return firewall.findFirewallProblems(dataDirectory, clusterId);
  }
  const monitor = new DataPathMonitor({
    clock,
    network: () => network.tested,
    async probe(tested) {
      const { probeDataPath } = await import('../../node-agent/network/data-path/probe-data-path.js');
      return probeDataPath(tested, { dns, isOnline: () => bus.isConnected(), findFirewallProblems }, clock);
    },
    onFallback: () => persistDriver(dataDirectory, 'nftables'),
    onReport(report, isNews) {
      if (isNews) {
        progress.print(dataPathLines(report).join('\n'));
        onStatusChanged();
      }
      void save({ ...state, report });
    },
  });
  const onSignal = () => void monitor.test().then(() => save({ ...state, requests: state.requests + 1 }));
  process.on(TEST_SIGNAL, onSignal);
  await save(state);
  return {
    monitor,
    async stop() {
      await monitor.stop();
      await save({ ...state, pid: undefined });
      process.off(TEST_SIGNAL, onSignal);
    },
  };
}
