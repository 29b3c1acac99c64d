/** The kinds of simulation, and the report of one seed. */
import { runFullSimulation } from './full/run-full-simulation.js';
import { runHostSimulation } from './hosts/run-host-simulation.js';
import { runFailoverSimulation } from './failover/run-failover-simulation.js';
import { runClusterSimulation } from './run-cluster-simulation.js';
import { runCopiesSimulation } from './sites/run-copies-simulation.js';
import { runSiteSimulation } from './sites/run-site-simulation.js';
import { runSinkSimulation } from './sinks/run-sink-simulation.js';
import { runHelmSimulation } from './helm/run-helm-simulation.js';
import { runDeviceSimulation } from './devices/run-device-simulation.js';
import { runShareSimulation } from './shares/run-share-simulation.js';
import { runFederationSimulation } from './federation/run-federation-simulation.js';
import { runMistakeSimulation } from './mistakes/run-mistake-simulation.js';
import { runCloneSimulation } from './clones/run-clone-simulation.js';
import { runOutdatedSimulation } from './outdated/run-outdated-simulation.js';
import { runReconnectSimulation } from './reconnects/run-reconnect-simulation.js';
import { runAgentSimulation } from './agents/run-agent-simulation.js';
import { runAgingSimulation } from './aging/run-aging-simulation.js';
import { runEncryptionSimulation } from './encryption/run-encryption-simulation.js';
import { runMigrationSimulation } from './migrations/run-migration-simulation.js';
import { runStallSimulation } from './stalls/run-stall-simulation.js';
import { runHealingSimulation } from './healing/run-healing-simulation.js';
import { runNeighborSimulation } from './neighbors/run-neighbor-simulation.js';
import { runBackupSimulation } from './backups/run-backup-simulation.js';
import { runReplacementSimulation } from './replacement/run-replacement-simulation.js';

export interface SeedReport {
  readonly seed: number;
  readonly commits: number;
  readonly faults: ReadonlyMap<string, number>;
  readonly steps: number;
  readonly virtualMs: number;
  /** A hash of the whole trace, which is equal for equal seeds. */
  readonly digest: string;
  readonly failure: Error | undefined;
  readonly lastLines: readonly string[];
}

/**
 * - `clusters`: a single-process cluster.
 * - `hosts`: several hosts with a faulty bus and store.
 * - `full`: like `hosts`, with complete control planes, gateways and nodes.
 * - `keepers`: Redis failover on three control-plane nodes.
 * - `sites`: a single-process cluster with a site that loses its link.
 * - `healing`: a site whose nodes take over from each other.
 * - `neighbors`: 3 to 200 nodes that watch each other, or a site with a half-dead node.
 * - `stores`: like `hosts`, with types that move between two store servers.
 * - `sinks`: a single-process cluster that ships logs to faulty engines.
 * - `helm`: a single-process cluster whose Helms are killed, paused and orphaned.
 * - `backups`: a single-process cluster whose database is backed up, restored and moved.
 * - `devices`: like `full`, with pods that compete for devices through ResourceClaims.
 * - `shares`: three complete control planes with fair shares, gang reservations and ScoringPolicies.
 * - `federation`: a single-process hub, and the agents of modelled members.
 * - `copies`: a single-process cluster with a Placement for three sites.
 * - `mistakes`: an operator who makes mistakes with sites, members or an ordinary namespace.
 * - `reconnects`: a single-process cluster that is too slow for its many agents.
 * - `clones`: a single-process cluster with a node whose disk is copied.
 * - `outdated`: a single-process cluster with a node whose agent has an unsupported version.
 * - `agents`: a single-process cluster whose node agents are killed as actors during rollouts.
 * - `replacement`: a single-process cluster with a node that fails, and scripted findings of its neighbors.
 * - `aging`: a single-process cluster whose clock jumps through 400 days.
 * - `encryption`: a single-process cluster with a store key, which crashes while Secrets are written.
 * - `migrations`: a single-process cluster that is upgraded by processes that crash.
 * - `stalls`: a single-process cluster with objects that stall it, on a machine that is busy or paused.
 */
export type SimulationKind =
  | 'clusters'
  | 'hosts'
  | 'full'
  | 'keepers'
  | 'sites'
  | 'healing'
  | 'neighbors'
  | 'stores'
  | 'sinks'
  | 'helm'
  | 'backups'
  | 'devices'
  | 'shares'
  | 'federation'
  | 'copies'
  | 'mistakes'
  | 'reconnects'
  | 'clones'
  | 'outdated'
  | 'agents'
  | 'replacement'
  | 'aging'
  | 'encryption'
  | 'migrations'
  | 'stalls';

export const simulationKinds: Readonly<Record<SimulationKind, (seed: number) => Promise<SeedReport>>> = {
  clusters: runClusterSimulation,
  hosts: runHostSimulation,
  full: runFullSimulation,
  keepers: runFailoverSimulation,
  sites: runSiteSimulation,
  healing: (seed: number) => runHealingSimulation(seed),
  neighbors: runNeighborSimulation,
  stores: (seed) => runHostSimulation(seed, true),
  sinks: runSinkSimulation,
  helm: runHelmSimulation,
  backups: runBackupSimulation,
  devices: runDeviceSimulation,
  shares: runShareSimulation,
  federation: runFederationSimulation,
  copies: runCopiesSimulation,
  mistakes: runMistakeSimulation,
  reconnects: runReconnectSimulation,
  clones: runCloneSimulation,
  outdated: runOutdatedSimulation,
  agents: runAgentSimulation,
  replacement: runReplacementSimulation,
  aging: runAgingSimulation,
  encryption: runEncryptionSimulation,
  migrations: runMigrationSimulation,
  stalls: runStallSimulation,
};

/** The flag of `npm run simulate` that selects this kind. */
export const flagOf = (kind: SimulationKind): string => (kind === 'clusters' ? '' : `--${kind} `);

/** Formats a failed run: its last trace lines, the failure, and the command that reproduces it. */
export function failureText(
  kind: SimulationKind,
  { seed, steps, failure, lastLines }: SeedReport,
  lines: number,
): string {
  const { invariant } = failure as { invariant?: string };
  return [
    ...(lines > 0 ? lastLines.slice(-lines) : []).map((line) => `    ${line.slice(0, 240)}`),
    `FAILED seed ${seed}, step ${steps}: ${invariant ? `${invariant}: ${failure!.message}` : (failure!.stack ?? failure!.message)}`,
    `  to reproduce: npm run simulate -- ${flagOf(kind)}--seed ${seed}`,
  ].join('\n');
}
