/** Keeps the `--runtime` of `init` or `join` for a machine that reboots before its agent has recorded it. */
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { writeFileAtomicSync } from '../../runtime/process/atomic-file.js';
import type { Fleet } from '../../schemas/fleet/machines.js';
import { readPersistedMachine } from '../../server/node/persisted-machine.js';
import type { FleetDirectory } from './fleet-directory.js';

const fileIn = ({ directory }: FleetDirectory): string => path.join(directory, 'first-runtime');

/** Undefined if the agent has never started. */
export const lastRuntimeOf = ({ data }: Fleet): string | undefined =>
  readPersistedMachine(path.join(data, 'node'))?.runtime;

/** Call it before the fleet file is written. */
export function recordFirstRuntime(directory: FleetDirectory, runtime: string): void {
  writeFileAtomicSync(fileIn(directory), runtime, 0o644);
}

/** Undefined once the agent has started. */
export function readFirstRuntime(directory: FleetDirectory): string | undefined {
  const isFirst = existsSync(fileIn(directory)) && lastRuntimeOf(directory.read()) === undefined;
  return isFirst ? readFileSync(fileIn(directory), 'utf8') : undefined;
}
