/** The commands that run a cluster's processes. Their flags are defined in server/flags. */
import type { Command } from 'commander';
import { defineGateway, defineHost, defineNode, defineUp } from '../../server/flags/process-flags.js';

export function addUp(program: Command): void {
  defineUp(program).action(async (options) =>
    (await import('./up/up.js')).up({ ...options, args: program.args, typedArgs: process.argv.slice(2) }),
  );
}

export function addRoles(program: Command): void {
  defineHost(program).action(async (options) => (await import('../../server/cluster/host.js')).runHost(options));
  defineGateway(program).action(async (options) =>
    (await import('../../server/cluster/gateway.js')).runGateway(options),
  );
  defineNode(program).action(async (options) => (await import('../../server/cluster/node.js')).runNode(options));
}
