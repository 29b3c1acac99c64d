/**
 * Selects the container runtime. Without a choice, that is Docker if it is running or can be installed, and otherwise the
 * simulated runtime.
 */
import { parseThresholds } from '../../node-agent/housekeeping/thresholds.js';
import type { CredentialProvider } from '../../node-agent/containers/credential-providers.js';
import type { UpstreamChoice } from '../../node-agent/dns/upstream-servers.js';
import type { ServiceDriver } from '../../node-agent/network/services/service-driver.js';
import { type IngressProxyFlags, pickIngressProxyFlags } from '../flags/ingress-proxy-flags.js';
import { type LogArchiveFlags, logArchiveLimitsOf } from '../flags/log-archive-flags.js';
import { externalNetworkOf, findNetworkPluginProblem, type NetworkPluginFlags } from '../flags/network-plugin-flags.js';
import { type PersistedMachine, readPersistedMachine, withPersistedDefaults } from './persisted-machine.js';
import type { MachineOptions } from './machine.js';
import type { DnsChoice } from './node-dns.js';
import { parseSystemReserved } from './reserved-resources.js';
import { chooseDocker } from './runtimes/docker-choice.js';
import { describeRuntime, isCriRuntime, runsContainers, type RuntimeName } from '../flags/runtime-name.js';
import type { Progress } from '../process/progress.js';

export interface MachineChoice extends IngressProxyFlags, LogArchiveFlags, NetworkPluginFlags {
  readonly runtime?: RuntimeName;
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
 * Flags that are not given keep their values from the last start. Throws if a required runtime is unavailable, or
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
  const pluginProblem = findNetworkPluginProblem(options, persisted?.externalNetwork);
  if (pluginProblem !== undefined) throw new Error(pluginProblem);
  if (options.runtime === 'simulated' && options.networkPlugin === 'external')
    progress.print('--network-plugin external has no effect on simulated nodes, whose pods have no network.');
  const upstream = await upstreamOf(options);
  const reserved = options.systemReserved === undefined ? undefined : parseSystemReserved(options.systemReserved);
  const thresholds = options.evictionHard === undefined ? undefined : parseThresholds(options.evictionHard);
  const shutdownSeconds = await secondsOf(options);
  const providers = await providersOf(options);
  const { nodes = 1, nodeShapes } = options;
  if (nodeShapes !== undefined) return { ...(await shapedMachineOptions(options, nodeShapes)), reserved, thresholds };
  if (nodes > 1 && choice.runtime === undefined && choice.nodes !== undefined)
    warnSimulatedNodes(nodes, persisted, progress);
  if (options.runtime === 'simulated' || (nodes > 1 && options.runtime === undefined))
    return { runtime: 'simulated', nodes, reserved, thresholds };
  const unsafeSysctls = options.allowedUnsafeSysctls?.split(',').map((name) => name.trim());
  const { seccompDefault, serviceDriver, dns, yes } = options;
  const edge = { ...pickIngressProxyFlags(options), yes };
  const own = { unsafeSysctls, seccompDefault, reserved, thresholds, shutdownSeconds, upstream, serviceDriver, edge };
  if (isCriRuntime(options.runtime)) {
    if (nodes > 1)
      throw new Error(
        `${describeRuntime(options.runtime)} runs one node, not ${nodes}: remove --nodes, or use --runtime simulated`,
      );
    await (await import('./runtimes/ensure-cri.js')).ensureCri(options.runtime, yes, progress);
    const externalNetwork = externalNetworkOf(options, persisted?.externalNetwork);
    return { runtime: options.runtime, providers, dns, ...own, ...(externalNetwork && { externalNetwork }) };
  }
  const wanted = { isRequired: options.runtime === 'docker', isRemembered: choice.runtime === undefined, nodes, yes };
  const engine = await chooseDocker({ ...wanted, persisted: persisted?.docker, dataDirectory, progress });
  if (engine) return { ...engine, providers, dns, ...own };
  return { runtime: 'simulated', nodes, reserved, thresholds, isStandIn: true };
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
  const { runtime } = persisted ?? {};
  const left = runsContainers(runtime)
    ? ` This cluster's existing ${runtime === 'docker' ? 'Docker ' : ''}containers are unmanaged until you start it with --runtime ${runtime}.`
    : '';
  progress.print(`--nodes ${nodes} creates simulated nodes, which run no real containers.${left}`);
}

async function shapedMachineOptions({ runtime, nodes }: MachineChoice, file: string): Promise<MachineOptions> {
  if (runsContainers(runtime))
    throw new Error(`--node-shapes applies only to simulated nodes: remove --runtime ${runtime}`);
  const shapes = (await import('./shapes/shaped-nodes.js')).loadShapedNodes(file, nodes);
  return { runtime: 'simulated', nodes: shapes.length, shapes, shapesFile: file };
}
