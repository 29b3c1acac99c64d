/** Flags that make a cluster what it is. They can't change while it runs, so a second start says which of its own are not taken. Pure. */
import { accessFlagsIn } from '../../../server/api/access-flags.js';
import { edgeFlagsByName } from '../../flags/edge-flags.js';
import type { MachineOptions } from '../../../server/node/machine.js';
import type { RunFile } from '../../../server/process/run-file.js';
import type { UpOptions } from './up.js';

type Flags = Readonly<Record<string, string>>;

const defaultCluster = 'troupe';

/** As they were written, but for those that weren't. */
function flagsOf(options: UpOptions): Flags {
  const { api, cluster } = options;
  const flags = {
    '--api': api && `${api.host}:${api.port}`,
    '--runtime': options.runtime,
    '--nodes': options.nodes,
    '--node-shapes': options.nodeShapes,
    '--allowed-unsafe-sysctls': options.allowedUnsafeSysctls,
    '--no-seccomp-default': options.seccompDefault === false,
    '--system-reserved': options.systemReserved,
    '--image-credential-provider-config': options.imageCredentialProviderConfig,
    '--image-credential-provider-bin-dir': options.imageCredentialProviderBinDir,
    '--eviction-hard': options.evictionHard,
    '--shutdown-grace-period': options.shutdownGracePeriod,
    '--dns': options.dns,
    '--dns-upstream': options.dnsUpstream,
    '--bus': options.bus,
    '--store': options.store,
    '--store-ca-file': options.storeCaFile,
    '--cluster': cluster === defaultCluster ? undefined : cluster,
    '--allow-chaos': options.allowChaos,
    '--scheduler-config': options.schedulerConfig,
    '--node-monitor-grace-period': options.nodeMonitorGracePeriod,
    '--rebalance': options.rebalance,
    '--authorization-mode': options.authorizationMode,
    ...accessFlagsIn(options),
    '--encryption-config': options.encryptionConfig,
    '--network': options.network,
    '--load-balancer': options.loadBalancer,
    '--load-balancer-pool': options.loadBalancerPool,
    '--service-cidr': options.serviceCidr,
    '--service-driver': options.serviceDriver,
    '--edge': options.edge,
    ...edgeFlagsByName(options),
  };
  const given = Object.entries(flags).filter(([, value]) => value !== undefined && value !== false);
  return Object.fromEntries(given.map(([name, value]) => [name, String(value)]));
}

/** With what was chosen where no flag said it. */
export function flagsInForce(options: UpOptions, machine: MachineOptions, url: string): Flags {
  const nodes = machine.runtime === 'docker' ? 1 : machine.nodes;
  return { '--api': new URL(url).host, ...flagsOf(options), '--runtime': machine.runtime, '--nodes': String(nodes) };
}

/** `--nodes 5`, `--rebalance`: what a start asks for that the running cluster has otherwise. */
export function flagsNotTaken(options: UpOptions, { flags, runtime, url }: RunFile): readonly string[] {
  const hasOther = ([name, value]: [string, string]) => {
    if (name === '--api' && value === new URL(url).host) return false;
    // An earlier version left no more than the runtime.
    return flags ? flags[name] !== value : name === '--runtime' && value !== runtime;
  };
  const others = Object.entries(flagsOf(options)).filter(hasOther);
  return others.map(([name, value]) => (value === 'true' ? name : `${name} ${value}`));
}
