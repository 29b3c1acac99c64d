/** The commands that run a cluster's processes. Their flags are defined in server/flags. */
import { existsSync, lstatSync } from 'node:fs';
import type { Command } from 'commander';
import { DATA_DIRECTORY } from '../../client/project-data.js';
import type { NodeOptions } from '../../server/cluster/node.js';
import { defineGateway, defineHost, defineNode, defineUp } from '../../server/flags/process-flags.js';
import { guardDefaultDirectory } from '../cluster/guard-default-directory.js';

export function addUp(program: Command): void {
  guardDefaultDirectory(defineUp(program))
    .hook('preAction', warnOfSecondCluster)
    .hook('preAction', moveOutOfProject)
    .action(async (options) =>
      (await import('./up/up.js')).up({ ...options, args: program.args, typedArgs: process.argv.slice(2) }),
    );
}

/** Only a start that creates the default directory loads the search. */
async function warnOfSecondCluster(up: Command): Promise<void> {
  if (up.getOptionValueSource('data') === 'default' && !existsSync(up.getOptionValue('data')))
    (await import('../cluster/second-cluster.js')).warnOfSecondCluster();
}

/** Only a start that finds the default directory in the project loads the move. */
async function moveOutOfProject(up: Command): Promise<void> {
  const isInProject = lstatSync(DATA_DIRECTORY, { throwIfNoEntry: false })?.isDirectory() === true;
  if (up.getOptionValueSource('data') !== 'default' || !isInProject) return;
  if (process.connected && up.getOptionValue('detach') === false) return; // The parent of `--detach` has just tried.
  const data = await (await import('./up/move-out-of-project.js')).moveOutOfProject(process.cwd());
  up.setOptionValueWithSource('data', data, 'default');
}

export function addRoles(program: Command): void {
  guardDefaultDirectory(defineHost(program)).action(async (options) =>
    (await import('../../server/cluster/host.js')).runHost(options),
  );
  guardDefaultDirectory(defineGateway(program)).action(async (options) =>
    (await import('../../server/cluster/gateway.js')).runGateway(options),
  );
  guardDefaultDirectory(defineNode(program)).action(runAgent);
}

async function runAgent(options: NodeOptions): Promise<void> {
  const link = (await import('../../fleet/supervisor/monitor/monitor-link.js')).findMonitor();
  if (!link) return (await import('../../server/cluster/node.js')).runNode(options);
  return (await import('../../fleet/supervisor/monitor/run-monitored-agent.js')).runMonitoredAgent(options, link);
}
