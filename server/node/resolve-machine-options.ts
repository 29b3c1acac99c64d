/** Selects the container runtime: Docker if it is running or can be installed, otherwise the simulated runtime. */
import { parseThresholds } from '../../node-agent/housekeeping/thresholds.js';
import type { CredentialProvider } from '../../node-agent/containers/credential-providers.js';
import { type DockerAddress, dockerHostOf } from '../../node-agent/containers/docker-address.js';
import type { UpstreamChoice } from '../../node-agent/dns/upstream-servers.js';
import type { ServiceDriver } from '../../node-agent/network/services/service-driver.js';
import { resolveDockerAddress } from './docker-address.js';
import { type IngressProxyFlags, pickIngressProxyFlags } from '../flags/ingress-proxy-flags.js';
import { type LogArchiveFlags, logArchiveLimitsOf } from '../flags/log-archive-flags.js';
import { ensureEngine } from './docker-engine.js';
import { type PersistedMachine, readPersistedMachine, withPersistedDefaults } from './persisted-machine.js';
import type { MachineOptions } from './machine.js';
import type { DnsChoice } from './node-dns.js';
import { parseSystemReserved } from './reserved-resources.js';
import type { Progress } from '../process/progress.js';

export interface MachineChoice extends IngressProxyFlags, LogArchiveFlags {
  readonly runtime?: 'docker' | 'simulated';
  /** The number of simulated nodes. Defaults to one, or to the total in the shapes file. */
  readonly nodes?: number;
  /** The path of the node shapes file. */
  readonly nodeShapes?: string;
  /** Comma-separated. */
  readonly allowedUnsafeSysctls?: string;
  readonly seccompDefault?: boolean;
  readonly systemReserved?: string;
  readonly imageCredentialProviderConfig?: string;
  readonly imageCredentialProviderBinDir?: string;
  /** Comma-separated, in the kubelet's syntax. */
  readonly evictionHard?: string;
  /** A duration, such as `30s`. */
  readonly shutdownGracePeriod?: string;
  /** Comma-separated DNS servers for names outside the cluster. */
  readonly dnsUpstream?: string;
  readonly dns?: DnsChoice;
  readonly serviceDriver?: ServiceDriver;
  /** Install missing packages without asking. */
  readonly yes: boolean;
}

/**
 * Flags that are not given keep their values from the last start. Throws if Docker is required but unavailable, or
 * ShapesError.
 */
export async function resolveMachineOptions(
  choice: MachineChoice,
  dataDirectory: string,
  progress: Progress,
): Promise<MachineOptions> {
  return { ...(await resolveRuntime(choice, dataDirectory, progress)), logs: logArchiveLimitsOf(choice) };
}

async function resolveRuntime(
  choice: MachineChoice,
  dataDirectory: string,
  progress: Progress,
): Promise<MachineOptions> {
  const persisted = readPersistedMachine(dataDirectory);
  const options = withPersistedDefaults(choice, persisted, dataDirectory);
  const upstream = await upstreamOf(options);
  const reserved = options.systemReserved === undefined ? undefined : parseSystemReserved(options.systemReserved);
  const thresholds = options.evictionHard === undefined ? undefined : parseThresholds(options.evictionHard);
  const shutdownSeconds = await secondsOf(options);
  const providers = await providersOf(options);
  const { nodes = 1, nodeShapes } = options;
  if (nodeShapes !== undefined) return shapedMachineOptions(options, nodeShapes);
  if (nodes > 1 && choice.runtime === undefined && choice.nodes !== undefined)
    warnSimulatedNodes(nodes, persisted, progress);
  if (options.runtime === 'simulated' || (nodes > 1 && options.runtime === undefined))
    return { runtime: 'simulated', nodes };
  const engine = await ensureEngine(resolveDockerAddress(persisted?.docker), {
    assumeYes: options.yes,
    dataDirectory,
    progress,
  });
  if (engine.kind === 'answers') {
    warnAboutEngine(engine.docker, persisted, progress);
    if (nodes > 1) progress.print(`The docker runtime runs one node, not ${nodes}. For more, use --runtime simulated`);
    const unsafeSysctls = options.allowedUnsafeSysctls?.split(',').map((name) => name.trim());
    const { seccompDefault, serviceDriver, dns, yes } = options;
    const edge = { ...pickIngressProxyFlags(options), yes };
    const own = { unsafeSysctls, seccompDefault, reserved, thresholds, shutdownSeconds, upstream, serviceDriver, edge };
    const engineLocation = await (await import('./engine-location.js')).locateEngine(engine.docker);
    return { runtime: 'docker', docker: engine.docker, engineLocation, providers, dns, ...own };
  }
  if (options.runtime === 'docker')
    throw new Error(
      `${choice.runtime === undefined ? "this cluster's containers run in Docker, but " : ''}${engine.reason}. (--runtime simulated works without Docker)`,
    );
  progress.print(`Containers are only simulated: ${engine.reason}. (Use --runtime docker to require real containers.)`);
  return { runtime: 'simulated', nodes, isStandIn: true };
}

/** Validates the flag before anything is started. */
async function upstreamOf({ dnsUpstream }: MachineChoice): Promise<UpstreamChoice | undefined> {
  if (dnsUpstream === undefined) return undefined;
  return (await import('../../node-agent/dns/upstream-servers.js')).upstreamChoice(dnsUpstream);
}

async function providersOf(choice: MachineChoice): Promise<readonly CredentialProvider[] | undefined> {
  const { imageCredentialProviderConfig: file, imageCredentialProviderBinDir: directory } = choice;
  if (file === undefined && directory === undefined) return undefined;
  return (await import('./credential-provider-config.js')).readCredentialProviders(file, directory);
}

async function secondsOf({ shutdownGracePeriod: period }: MachineChoice): Promise<number | undefined> {
  if (period === undefined) return undefined;
  return Math.ceil((await import('../process/durations.js')).durationMs(period) / 1_000);
}

/** Users of tools such as kind expect `--nodes 3` to create real nodes. */
function warnSimulatedNodes(nodes: number, persisted: PersistedMachine | undefined, progress: Progress): void {
  const left =
    persisted?.runtime === 'docker'
      ? " This cluster's existing Docker containers are unmanaged until you start it with --runtime docker."
      : '';
  progress.print(`--nodes ${nodes} creates simulated nodes, which run no real containers.${left}`);
}

/** Warns if the engine differs from the one used at the last start. */
function warnAboutEngine(docker: DockerAddress, persisted: PersistedMachine | undefined, progress: Progress): void {
  const dockerHost = dockerHostOf(docker);
  const before = persisted?.docker && dockerHostOf(persisted.docker);
  if (before !== undefined && before !== dockerHost)
    progress.print(`Using the Docker Engine at ${dockerHost}; existing containers at ${before} are left there.`);
}

async function shapedMachineOptions({ runtime, nodes }: MachineChoice, file: string): Promise<MachineOptions> {
  if (runtime === 'docker') throw new Error('--node-shapes applies only to simulated nodes: remove --runtime docker');
  const shapes = (await import('./shapes/shaped-nodes.js')).loadShapedNodes(file, nodes);
  return { runtime: 'simulated', nodes: shapes.length, shapes, shapesFile: file };
}
