/**
 * The flags that cannot change while a cluster runs, so that a second `troupe up` can report which of its flags are
 * ignored. Pure.
 */
import { accessFlagValues } from '../../../server/auth/access-options.js';
import { ingressProxyFlagValues } from '../../../server/flags/ingress-proxy-flags.js';
import { networkPluginFlagValues } from '../../../server/flags/network-plugin-flags.js';
import type { MachineOptions } from '../../../server/node/machine.js';
import { localDashboardFlagValues } from '../../../server/flags/dashboard-flags.js';
import type { RunFile } from '../../../server/process/run-file.js';
import type { UpOptions } from './up.js';

type Flags = Readonly<Record<string, string>>;

const defaultCluster = 'troupe';

/** Returns the values of the flags that were given, by flag name. */
function flagsOf(options: UpOptions): Flags {
  const { api, cluster } = options;
  const flags = {
    '--api': api && `${api.host}:${api.port}`,
    '--runtime': options.runtime,
    '--node-container': options.nodeContainer,
    '--nodes': options.nodes,
    '--node-shapes': options.nodeShapes,
    '--allowed-unsafe-sysctls': options.allowedUnsafeSysctls,
    '--no-seccomp-default': options.seccompDefault === false,
    '--system-reserved': options.systemReserved,
    '--image-credential-provider-config': options.imageCredentialProviderConfig,
    '--image-credential-provider-bin-dir': options.imageCredentialProviderBinDir,
    '--eviction-hard': options.evictionHard,
    '--shutdown-grace-period': options.shutdownGracePeriod,
    '--log-archive-size': options.logArchiveSize,
    '--log-retention': options.logRetention,
    '--dns': options.dns,
    '--dns-upstream': options.dnsUpstream,
    '--bus': options.bus,
    '--store': options.store,
    '--store-ca-file': options.storeCaFile,
    '--cluster': cluster === defaultCluster ? undefined : cluster,
    '--allow-chaos': options.allowChaos,
    '--scheduler-config': options.schedulerConfig,
    '--node-monitor-grace-period': options.nodeMonitorGracePeriod,
    '--fast-replacement': options.fastReplacement,
    '--max-concurrent-image-pulls': options.maxConcurrentImagePulls,
    '--stall-limit': options.stallLimit,
    '--no-controllers': options.controllers === false,
    '--helm': options.helm,
    '--tracing-endpoint': options.tracingEndpoint,
    '--tracing-sample-ratio': options.tracingSampleRatio,
    '--rebalance': options.rebalance,
    '--authorization-mode': options.authorizationMode,
    ...accessFlagValues(options),
    '--encryption-config': options.encryptionConfig,
    '--network': options.network,
    ...networkPluginFlagValues(options),
    '--load-balancer': options.loadBalancer,
    '--load-balancer-pool': options.loadBalancerPool,
    '--service-cidr': options.serviceCidr,
    '--service-driver': options.serviceDriver,
    '--edge': options.edge,
    ...ingressProxyFlagValues(options),
    ...localDashboardFlagValues(options),
  };
  const given = Object.entries(flags).filter(([, value]) => value !== undefined && value !== false);
  return Object.fromEntries(given.map(([name, value]) => [name, String(value)]));
}

/** Also includes the values chosen for flags that were not given. */
export function effectiveFlags(options: UpOptions, machine: MachineOptions, url: string): Flags {
  const nodes = machine.runtime === 'simulated' ? machine.nodes : 1;
  const container = machine.runtime === 'docker' && machine.container && { '--node-container': 'on' };
  return {
    '--api': new URL(url).host,
    ...flagsOf(options),
    ...container,
    '--runtime': machine.runtime,
    '--nodes': String(nodes),
  };
}

/** Returns the flags, such as `--nodes 5` or `--rebalance`, that differ from those of the running cluster. */
export function ignoredFlags(options: UpOptions, { flags, runtime, url }: RunFile): readonly string[] {
  const hasOther = ([name, value]: [string, string]) => {
    if (name === '--api' && value === new URL(url).host) return false;
    // Older versions recorded only the runtime.
    return flags ? flags[name] !== value : name === '--runtime' && value !== runtime;
  };
  const others = Object.entries(flagsOf(options)).filter(hasOther);
  return others.map(([name, value]) => (value === 'true' ? name : `${name} ${value}`));
}
