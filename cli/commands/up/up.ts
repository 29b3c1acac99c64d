/** `troupe up`: runs a cluster on this machine, by default in this one process. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { readProjectData, resolveDataDirectory } from '../../../client/project-data.js';
import { apiPortsOf, DEFAULT_API_HOST } from '../../../server/api/api-ports.js';
import { resolveMachineOptions } from '../../../server/node/resolve-machine-options.js';
import { parseBalancerFlags } from '../../../server/flags/balancer-pool-flag.js';
import { parseNodeGraceMs } from '../../../server/flags/node-grace-flag.js';
import { commandLine, dataFlag, displayPath } from '../../../server/process/command-line.js';
import { assertStartable, createDataDirectory, hideFromGit } from '../../../server/node/data-directory.js';
import { awaitDataPathReport } from '../../../server/node/data-path-file.js';
import { type EmbeddedOptions, startEmbeddedCluster } from '../../../server/embedded/embedded-cluster.js';
import { fileLogger } from '../../../server/process/file-logger.js';
import { prepareRuntime } from '../../../server/lifecycle/prepare-runtime.js';
import { persistMachine, readPersistedMachine } from '../../../server/node/persisted-machine.js';
import { keepOutputRotated } from '../../../server/process/log-rotation.js';
import type { MachineOptions } from '../../../server/node/machine.js';
import { describeRuntime } from '../../../server/flags/runtime-name.js';
import { dashboardPortsOf, loopbackUrl } from '../../../features/dashboard/listeners/loopback-ports.js';
import type { UpOptions } from '../../flags/up/up-options.js';
import { describeDashboard } from './dashboard-line.js';
import { askForNodeContainer, locateNode } from '../../cluster/node-location.js';
import { printNextSteps } from './next-steps.js';
import { Progress } from '../../../server/process/progress.js';
import type { ResourceCaches } from '../../../runtime/views/resource-cache.js';
import type { SchedulerConfiguration } from '../../../actors/scheduler/profiles/default-profile.js';
import { removeRunFile, visibleCluster, writeRunFile } from '../../../server/process/run-file.js';
import { parseServiceRangeFlag } from '../../../server/control-plane/service-ranges.js';
import { assertNotContainerCopy, assertNotRunningCopy } from './running-copy.js';
import { startClients } from './start-clients.js';
import { assertFormIsKept, isDistributed } from './cluster-form.js';
import { effectiveFlags } from './start-flags.js';
import { StartSettings } from './start-settings.js';
import { exitIfDirectoryIsDeleted } from '../../../server/lifecycle/deleted-directory.js';
import { SystemClock } from '../../../runtime/process/clock.js';
import { onStopSignal } from '../../../server/process/stop-signals.js';
import { holdDataDirectoryOpen } from '../../../server/process/running-clusters.js';
import { features } from '../../../server/features.js';
import { checkFeatureFlags } from '../../../server/flags/feature-flags.js';
import { runSnapshotCommand } from '../../../fleet/snapshots/snapshot-schedule.js';
import { assertHasEmbeddedStore, explainDamagedStore } from '../../../fleet/snapshots/lost-store.js';
import { updateRestoredReferences } from '../../../server/process/moved-paths.js';
import { assertClusterOwner } from '../../../server/node/cluster-owner.js';

export interface UpRequest extends UpOptions {
  /** The command line, including the flags of `--config`. */
  readonly args: readonly string[];
  /** The command line without them. */
  readonly typedArgs: readonly string[];
}

interface Cluster {
  readonly url: string;
  readonly port: number;
  readonly dashboardPort: number | undefined;
  readonly kubeconfigPath: string;
  readonly caches: ResourceCaches;
  readonly notice: string | undefined;
  stop(): Promise<void>;
}

/** The default of `--cluster`. */
const unnamedCluster = 'troupe';

export async function up(options: UpRequest): Promise<void> {
  if (options.demo && options.controllers === false)
    throw new Error('--demo needs the controllers: remove --no-controllers');
  checkFeatureFlags(options, features);
  const progress = new Progress();
  const dataDirectory = resolveDataDirectory(options.data);
  if (existsSync(dataDirectory + path.sep)) assertStartable(dataDirectory);
  assertFormIsKept(options, dataDirectory);
  const found = visibleCluster(dataDirectory);
  const running = found?.pid === process.pid ? undefined : found; // The watchdog restarts a process under its PID.
  // The demo's page is served by the process that got `--demo`, so that one must be detached too.
  if (running && !(options.detach && options.demo))
    return (await import('./attach.js')).attach(running, dataDirectory, options, progress);
  if (existsSync(dataDirectory + path.sep)) assertClusterOwner(dataDirectory, 'start it');
  updateRestoredReferences(dataDirectory);
  const settings = await StartSettings.load(options, dataDirectory);
  assertFormIsKept(settings.options, dataDirectory);
  const hasHosts = isDistributed(settings.options, dataDirectory);
  if (!hasHosts && (settings.options.store ?? settings.options.bus) === undefined)
    assertHasEmbeddedStore(dataDirectory);
  const answer = hasHosts ? undefined : await askForNodeContainer(settings.options, dataDirectory);
  if (options.detach)
    return (await import('./detached-start.js')).startDetached(
      dataDirectory,
      running ? 'demo.log' : 'up.log',
      answer ? ['--node-container', answer] : [],
      progress,
    );
  const isNew = createDataDirectory(dataDirectory);
  if (options.config !== undefined || readProjectData(dataDirectory)) holdDataDirectoryOpen(dataDirectory);
  try {
    if (hasHosts) await (await import('./up-distributed.js')).upDistributed(settings, dataDirectory, progress);
    else await startInForeground(settings, answer, dataDirectory, progress);
  } catch (error) {
    if (isNew) await (await import('./failed-start.js')).removeUnusedDataDirectory(dataDirectory);
    throw explainDamagedStore(dataDirectory, error) ?? settings.explain(error as Error);
  }
}

async function startInForeground(
  settings: StartSettings,
  nodeContainer: UpOptions['nodeContainer'],
  dataDirectory: string,
  progress: Progress,
): Promise<void> {
  const given = { ...settings.options, ...(nodeContainer && { nodeContainer }) };
  const scheduler = await schedulerOf(given);
  const persisted = readPersistedMachine(dataDirectory);
  const remembered = {
    authorizationMode: given.authorizationMode ?? persisted?.authorizationMode,
    logArchiveSize: given.logArchiveSize ?? persisted?.logArchiveSize,
    logRetention: given.logRetention ?? persisted?.logRetention,
  };
  const options = { ...given, ...remembered };
  const { api } = options;
  const apiHost = api?.host ?? persisted?.apiHost ?? DEFAULT_API_HOST;
  const resolved = await resolveMachineOptions(options, dataDirectory, progress);
  const machine = await locateNode(resolved, options, dataDirectory, progress);
  if (machine.runtime !== 'simulated') assertNotRunningCopy(dataDirectory);
  if (machine.runtime === 'docker') assertNotContainerCopy(dataDirectory);
  await prepareRuntime(machine, dataDirectory, progress);
  const apiPorts = apiPortsOf(api?.port, persisted?.apiPort);
  const dashboardPorts =
    options.dashboard === false
      ? undefined
      : dashboardPortsOf(options.dashboardPort, persisted?.dashboardPort, api?.port);
  const cluster = await startCluster(
    options,
    { apiHost, apiPorts, dashboardPorts },
    dataDirectory,
    machine,
    scheduler,
    progress,
  );
  const { url, kubeconfigPath, dashboardPort } = cluster;
  const dashboardUrl = dashboardPort === undefined ? undefined : loopbackUrl(dashboardPort);
  const dashboard = await describeDashboard(dashboardUrl, dataDirectory);
  hideFromGit(dataDirectory); // Only now, so that a rejected directory stays unchanged.
  persistMachine(dataDirectory, machine, { apiHost, apiPort: cluster.port, dashboardPort, ...remembered });
  settings.save();
  const flags = effectiveFlags(settings.flags, machine, url);
  writeRunFile(dataDirectory, { url, dashboardUrl, runtime: machine.runtime, flags });
  exitIfDirectoryIsDeleted(dataDirectory, new SystemClock());
  keepOutputRotated(['up.log', 'demo.log', 'dockerd.log'].map((name) => path.join(dataDirectory, name)));
  const clientStops =
    options.controllers === false
      ? []
      : startClients(kubeconfigPath, dataDirectory, options.bus !== undefined, progress);
  const stop = () => {
    for (const stopClient of clientStops) stopClient();
    return cluster.stop();
  };
  stopOnSignals({ ...cluster, stop }, dataDirectory, machine, progress);
  for (const line of settings.describe()) progress.print(line);
  announce({ ...cluster, dashboard }, apiPorts, machine, progress);
  if (options.kubeconfigMerge)
    await (await import('../../../server/lifecycle/kubeconfig-merge.js')).mergeAndReport(kubeconfigPath, progress);
  if (options.demo)
    await (await import('./demo.js')).startDemo({
      kubeconfigPath,
      runtime: machine.runtime,
      yes: options.yes,
      progress,
    });
  if (process.connected) {
    await awaitDataPathReport(dataDirectory); // The parent prints only the output up to here.
    (await import('./detached-start.js')).reportReady();
  }
  // From here on, the API's socket keeps the process alive.
}

/** The scheduler configuration code is loaded only if a flag needs it. */
async function schedulerOf(options: UpOptions): Promise<SchedulerConfiguration | undefined> {
  if (options.schedulerConfig === undefined && !options.rebalance) return undefined;
  return (await import('../../../server/control-plane/scheduler-config.js')).loadSchedulerConfiguration(options);
}

/** Starts an embedded cluster, or one on the given NATS and Redis. */
async function startCluster(
  options: UpOptions,
  { apiHost, apiPorts, dashboardPorts }: Pick<EmbeddedOptions, 'apiHost' | 'apiPorts' | 'dashboardPorts'>,
  dataDirectory: string,
  machine: MachineOptions,
  scheduler: SchedulerConfiguration | undefined,
  progress: Progress,
): Promise<Cluster> {
  const { bus, store, storeCaFile, cluster, allowChaos, authorizationMode, encryptionConfig } = options;
  if (bus && store) {
    const { startAllInOne } = await import('../../../server/cluster/all-in-one.js');
    return startAllInOne(
      {
        bus,
        store,
        cluster,
        ...(storeCaFile && { storeCaFile }),
        ...(allowChaos && { allowChaos }),
        machine,
        scheduler,
        authorizationMode,
        access: options,
        network: options.network,
        ...(options.serviceCidr !== undefined && { serviceCidr: options.serviceCidr }),
        ...(options.edge && { edge: options.edge }),
        edgeAddress: options.edgeAddress,
        loadBalancer: options.loadBalancer,
        ...(options.loadBalancerPool !== undefined && { loadBalancerPool: options.loadBalancerPool }),
        nodeMonitorGracePeriod: options.nodeMonitorGracePeriod,
        fastReplacement: options.fastReplacement,
        maxConcurrentImagePulls: options.maxConcurrentImagePulls,
        featureFlags: options,
        stallLimit: options.stallLimit,
        controllers: options.controllers,
        tracingEndpoint: options.tracingEndpoint,
        tracingSampleRatio: options.tracingSampleRatio,
        ...(encryptionConfig !== undefined && { encryptionConfig }),
        api: { host: apiHost, ports: apiPorts },
        dashboardPorts,
      },
      dataDirectory,
    );
  }
  if (bus || store)
    throw new Error(`${bus ? '--store' : '--bus'} is required: --bus and --store must be used together`);
  if (allowChaos) throw new Error('--allow-chaos requires --bus and --store');
  const logger = fileLogger(path.join(dataDirectory, 'troupe.log'));
  const onFatal = (error: Error) => {
    progress.print(`troupe: ${error.message}`);
    process.exit(1);
  };
  const name = cluster === unnamedCluster ? undefined : cluster;
  return startEmbeddedCluster({
    dataDirectory,
    cluster: name,
    machine,
    scheduler,
    authorizationMode,
    access: options,
    encryptionConfig,
    snapshotBeforeUpgrade: () => runSnapshotCommand(['--before-upgrade', '--data', dataDirectory]),
    network: options.network,
    edge: options.edge,
    edgeAddress: options.edgeAddress,
    balancerPool: parseBalancerFlags(options),
    nodeGraceMs: parseNodeGraceMs(options),
    fastReplacement: options.fastReplacement,
    imagePullsMax: options.maxConcurrentImagePulls,
    featureFlags: options,
    stallLimit: options.stallLimit,
    controllers: options.controllers,
    tracingEndpoint: options.tracingEndpoint,
    tracingSampleRatio: options.tracingSampleRatio,
    serviceRanges: parseServiceRangeFlag(options.serviceCidr),
    apiHost,
    apiPorts,
    dashboardPorts,
    logger,
    progress,
    onFatal,
  });
}

function announce(
  cluster: Cluster & { readonly dashboard: string },
  [wanted]: readonly number[],
  machine: MachineOptions,
  progress: Progress,
): void {
  if (wanted !== 0 && cluster.port !== wanted)
    progress.print(`Port ${wanted} is in use, so the API listens on ${cluster.port}.`);
  const nodes =
    machine.runtime !== 'simulated'
      ? `containers run in ${describeRuntime(machine.runtime)}${machine.container ? ', and so does the node' : ''}`
      : `${machine.nodes} simulated node${machine.nodes === 1 ? '' : 's'}`;
  // performance.now() counts from the process's start.
  progress.print(`\nTroupe is ready after ${(performance.now() / 1000).toFixed(2)} s (${nodes}).`);
  if (cluster.notice !== undefined) progress.print(`${cluster.notice}\n`);
  printNextSteps({ ...cluster, runtime: machine.runtime }, progress);
}

function stopOnSignals(cluster: Cluster, dataDirectory: string, machine: MachineOptions, progress: Progress): void {
  const command = (name: string) => commandLine(name, dataFlag(dataDirectory));
  onStopSignal(async (signal) => {
    progress.print(
      `\n${signal}: stopping; the data is kept in ${displayPath(dataDirectory)}. (Send it again to exit immediately.)`,
    );
    const runningPods = machine.runtime === 'simulated' ? 0 : countRunningPods(cluster);
    await cluster.stop();
    removeRunFile(dataDirectory);
    if (runningPods > 0)
      progress.print(
        `${runningPods} pod${runningPods === 1 ? "'s containers keep" : "s' containers keep"} running: \`${command('up')}\` manages them again, \`${command('down')}\` removes them.`,
      );
    process.exit(0);
  });
}

function countRunningPods({ caches }: Cluster): number {
  const pods = caches.loaded('pods')?.list() ?? [];
  return pods.filter(({ fields }) => fields?.['spec.nodeName'] && fields['status.phase'] === 'Running').length;
}
