/** Lists the commands of a fleet in the order of the help, which has the settings among them. */
import type { Command } from 'commander';
import { addMachineCommands, addMaintenanceCommands } from './fleet/fleet-commands.js';
import { addRestart, addSettings } from './settings/settings-commands.js';

export function addFleet(program: Command): void {
  addMachineCommands(program);
  addSettings(program);
  addRestart(program);
  addMaintenanceCommands(program);
}
