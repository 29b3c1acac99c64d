/** `machine.json` in the data folder: what ran its pods and where its API listened, so that the next start without flags goes on with that, and `down` finds the containers. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import type { DockerAddress } from '../../node-agent/containers/docker-address.js';
import { writeFileAtomicSync } from '../../runtime/process/atomic-file.js';
import type { AuthorizationMode } from '../auth/authorization.js';
import type { MachineChoice } from './choose-machine.js';
import type { MachineOptions } from './machine.js';

export interface KeptMachine extends KeptApi {
  /** Absent while nobody has chosen one: simulated nodes that only stand in give way to Docker. */
  readonly runtime?: 'docker' | 'simulated';
  readonly nodes?: number;
  /** The nodes are as the copy of their file says. */
  readonly isShaped?: boolean;
  /** Where its containers are, or were last. */
  readonly docker?: DockerAddress;
}

/** How the cluster's API was served last. Absent for an agent alone, and in a cluster of an earlier version. */
export interface KeptApi {
  readonly apiHost?: string;
  readonly apiPort?: number;
  /** A start that leaves the flag out must not open a cluster that was closed. */
  readonly authorizationMode?: AuthorizationMode | undefined;
}

/** What a data folder has of this. */
export const machineFiles = ['machine.json', 'node-shapes.yaml'] as const;
const [machineFile, shapesCopy] = machineFiles;

export function keptMachine(dataFolder: string): KeptMachine | undefined {
  try {
    return JSON.parse(readFileSync(path.join(dataFolder, machineFile), 'utf8'));
  } catch {
    return undefined; // A cluster of an earlier version has none.
  }
}

/** To be called once the cluster runs: a start that fails changes nothing. */
export function keepMachine(dataFolder: string, machine: MachineOptions, api: KeptApi = {}): void {
  const file = path.join(dataFolder, machineFile);
  const kept: KeptMachine = { ...toKeep(machine, keptMachine(dataFolder)), ...api };
  writeFileAtomicSync(file, `${JSON.stringify(kept)}\n`, 0o644);
  const copy = path.join(dataFolder, shapesCopy);
  if (machine.runtime === 'simulated' && machine.shapesFile && path.resolve(machine.shapesFile) !== copy)
    writeFileAtomicSync(copy, readFileSync(machine.shapesFile), 0o644);
}

function toKeep(machine: MachineOptions, before: KeptMachine = {}): KeptMachine {
  if (machine.runtime === 'docker') return { runtime: 'docker', docker: machine.docker };
  const { nodes, shapes, isStandIn } = machine;
  const docker = before.docker && { docker: before.docker };
  return isStandIn ? { ...docker } : { runtime: 'simulated', nodes, ...(shapes && { isShaped: true }), ...docker };
}

/** Flags decide; what they leave open stays as it was. A number of nodes without shapes means plain ones. */
export function withKept(choice: MachineChoice, kept: KeptMachine | undefined, dataFolder: string): MachineChoice {
  if (!kept?.runtime || choice.nodeShapes !== undefined) return choice;
  const runtime = choice.runtime ?? ((choice.nodes ?? 1) > 1 ? 'simulated' : kept.runtime);
  if (runtime === 'docker' || kept.runtime === 'docker' || choice.nodes !== undefined) return { ...choice, runtime };
  const shapes = kept.isShaped && { nodeShapes: path.join(dataFolder, shapesCopy) };
  return { ...choice, runtime, nodes: kept.nodes, ...shapes };
}
