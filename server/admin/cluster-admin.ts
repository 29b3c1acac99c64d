/** The connection through which `troupe actors` and `troupe chaos` reach a cluster: its API, or with `--bus` NATS. */
import type { ConnectOptions } from '../../client/cluster-client.js';
import type { HostsSnapshot } from '../../schemas/chaos/actors-api.js';
import type { ClusterFault, FaultResult, FaultStatus } from '../../schemas/chaos/faults-api.js';
import type { OwnedActorReport } from '../../schemas/messages/admin.js';
import type { ClusterOptions } from '../cluster/settings.js';
import { stdout } from '../process/terminal.js';

export interface AdminOptions extends Omit<ClusterOptions, 'bus' | 'store'>, ConnectOptions {
  readonly bus?: string;
}

/** Every method rejects with a one-line Error. */
export interface ClusterAdmin {
  readonly cluster: string;
  hosts(budgetMs?: number): Promise<HostsSnapshot>;
  actor(address: string): Promise<OwnedActorReport>;
  inject(fault: ClusterFault, random: { next(): number }): Promise<FaultResult>;
  /** The processes that accept faults, and the supervisor. Rejects if there are none. */
  status(): Promise<FaultStatus>;
  /** Stops the bus faults and those of the supervisor, and returns what each process did. */
  clear(): Promise<readonly string[]>;
  close(): Promise<void>;
}

/** Throws a one-line Error if the cluster cannot be reached, or a NATS flag is given without `--bus`. */
export async function connectAdmin(options: AdminOptions): Promise<ClusterAdmin> {
  const { bus } = options;
  if (bus !== undefined) return (await import('./operator.js')).Operator.connect({ ...options, bus });
  const natsFlags = {
    '--cluster': options.cluster !== 'troupe',
    '--name': (options.name ?? 'admin') !== 'admin',
    '--bus-password-file': options.busPasswordFile,
    '--bus-nkey-file': options.busNkeyFile,
    '--bus-creds-file': options.busCredsFile,
    '--ca-file': options.caFile,
  };
  const [flag] = Object.entries(natsFlags).find(([, isGiven]) => isGiven) ?? [];
  // Otherwise the fault would strike the kubeconfig's cluster instead of the one that the user named.
  if (flag) throw new Error(`${flag} requires --bus; without --bus, select the cluster with --kubeconfig or --data`);
  return (await import('./api-admin.js')).ApiAdmin.connect(options);
}

/** Runs a command, and prints its lines. */
export async function withAdmin(
  options: AdminOptions,
  work: (admin: ClusterAdmin) => Promise<readonly string[]>,
): Promise<void> {
  if (options.bus !== undefined && options.context !== undefined)
    throw new Error('--bus cannot be combined with --context: use one of them to select the cluster');
  if (options.bus !== undefined && (options.kubeconfig ?? options.data) !== undefined)
    throw new Error('--bus cannot be combined with --kubeconfig or --data: use one of them to select the cluster');
  const admin = await connectAdmin(options);
  try {
    stdout.lines(await work(admin));
  } finally {
    await admin.close();
  }
}

export const jsonLinesOf = (value: unknown): string[] => JSON.stringify(value, null, 2).split('\n');
