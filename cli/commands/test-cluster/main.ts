/** `troupe test-cluster`: runs a cluster in this process for as long as a command runs. */
import { once } from 'node:events';
import { onStopSignal } from '../../../server/process/stop-signals.js';
import { commandEnvironment } from '../../../chaos/test-cluster/command-environment.js';
import { exitWithParent } from '../../../server/process/exit-with-parent.js';
import type { ApiProxy } from '../../../chaos/test-cluster/proxy/api-proxy.js';
import { type ExitStatus, exitAs, runCommand } from './run-command.js';
import { type TestClusterOptions, validateOptions } from './test-cluster-options.js';
import { Watchdog } from '../../../chaos/test-cluster/watchdog.js';
import { stderr, stdout } from '../../../server/process/terminal.js';

/** Never returns: this process exits as the command did, or with 1 if the cluster could not be started or removed. */
export async function runTestCluster(command: readonly string[], options: TestClusterOptions): Promise<never> {
  validateOptions(command, options);
  let isStopping = false;
  exitWithParent(() => isStopping);
  const definitions =
    options.crds && (await import('../../../chaos/test-cluster/read-definitions.js')).readDefinitions(options.crds);
  const watchdog = new Watchdog((options.runtime ?? 'simulated') !== 'simulated');
  let status: ExitStatus = 1;
  try {
    const start =
      options.hosts === undefined
        ? (await import('./temporary-cluster.js')).startTemporaryCluster
        : (await import('./temporary-distributed.js')).startTemporaryDistributed;
    const cluster = await start(watchdog.directory, options, definitions ?? []);
    const { url, kubeconfigPath } =
      options.watchLag === undefined ? cluster : await startLagging(cluster.kubeconfigPath, options.watchLag);
    status = options.untilStdinCloses
      ? await serveUntilStdinCloses(url, kubeconfigPath)
      : await runCommand(command, commandEnvironment(process.env, kubeconfigPath), {
          onPid: (pid) => watchdog.guardCommand(pid),
          onStopSignal: () => (isStopping = true),
        });
    await cluster.stop();
  } catch (error) {
    report(error as Error);
    status ||= 1;
  }
  await watchdog.cleanUp().catch((error: Error) => {
    report(error);
    status ||= 1;
  });
  return exitAs(status);
}

async function startLagging(kubeconfigPath: string, lagMs: number): Promise<ApiProxy> {
  const proxy = await (await import('../../../chaos/test-cluster/proxy/api-proxy.js')).ApiProxy.start(
    kubeconfigPath,
    `${kubeconfigPath}.lagging`,
  );
  proxy.watches.lagMsOf = () => lagMs;
  return proxy;
}

const report = ({ message, stack }: Error): void =>
  stderr.message(`troupe: ${process.env['TROUPE_DEBUG'] ? stack : message}`);

/** The kernel closes the pipe when the parent exits, for whatever reason. sdk/start-cluster.ts reads the line. */
function serveUntilStdinCloses(url: string, kubeconfig: string): Promise<ExitStatus> {
  stdout.line(JSON.stringify({ url, kubeconfig }));
  return new Promise((resolve) => {
    const stop = () => resolve(0);
    onStopSignal(async () => stop());
    once(process.stdin.resume(), 'end').then(stop, stop);
  });
}
