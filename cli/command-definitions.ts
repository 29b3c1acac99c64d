/** Finds the definition of one command. Loading and defining all commands takes a third of a short command's time. */
import type { Command } from 'commander';

type Definition = (program: Command) => unknown;

const fleet = async (): Promise<Definition> => (await import('./commands/fleet-commands.js')).addFleet;
const roles = async (): Promise<Definition> => (await import('./commands/process-commands.js')).addRoles;

/** The commands that run often or for long. The others are found among all definitions, in all-commands.ts. */
export const COMMAND_DEFINITIONS: ReadonlyMap<string, () => Promise<Definition>> = new Map([
  ['up', async () => (await import('./commands/process-commands.js')).addUp],
  ['down', async () => (await import('./commands/local-cluster-commands.js')).addDown],
  ['status', async () => (await import('./commands/local-cluster-commands.js')).addStatus],
  ['stack', async () => (await import('./commands/stack/stack-commands.js')).addStack],
  ['logs', async () => (await import('./commands/logs/logs-command.js')).addLogs],
  ['problems', async () => (await import('./commands/problems/problems-command.js')).addProblems],
  ['dashboard', async () => (await import('./commands/dashboard/dashboard-command.js')).addDashboard],
  ['backup', async () => (await import('./commands/backup/backup-command.js')).addBackup],
  ['chaos', async () => (await import('./commands/chaos/chaos-commands.js')).addChaos],
  ['actors', async () => (await import('./commands/operator-commands.js')).addActors],
  ['sites', async () => (await import('./commands/sites/sites-command.js')).addSites],
  ['federation', async () => (await import('./commands/federation/federation-command.js')).addFederation],
  ['test-cluster', async () => (await import('./commands/test-cluster/test-cluster-command.js')).addTestCluster],
  ['host', roles],
  ['gateway', roles],
  ['node', roles],
  ['run', fleet],
  ['machines', fleet],
  ['settings', fleet],
]);
