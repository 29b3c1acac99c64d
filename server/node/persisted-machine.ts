/**
 * `machine.json` in the data directory records the runtime and the API address, so that the next start needs no flags
 * and `troupe down` can find the containers.
 */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import type { ExternalNetworkChoice } from '../../networking/services/network-plugin.js';
import type { DockerAddress } from '../../node-agent/containers/docker-address.js';
import { writeFileAtomicSync } from '../../runtime/process/atomic-file.js';
import { deepEqual } from '../../schemas/meta/deep-equal.js';
import type { AuthorizationMode } from '../auth/authorization.js';
import type { MachineChoice } from './resolve-machine-options.js';
import type { MachineOptions } from './machine.js';
import type { LogArchiveFlags } from '../flags/log-archive-flags.js';
import type { CriRuntimeName, RuntimeName } from '../flags/runtime-name.js';
import { tryReadJson } from '../../runtime/process/try-read.js';

export interface PersistedMachine extends PersistedSettings {
  /** Absent if simulated nodes were only a fallback, so that a later start can switch to Docker. */
  readonly runtime?: RuntimeName;
  readonly nodes?: number;
  /** The nodes are defined by the saved copy of the shapes file. */
  readonly isShaped?: boolean;
  /** The engine that has, or last had, the cluster's containers. */
  readonly docker?: DockerAddress;
  /** The same for a CRI runtime. At most one of the two is set. */
  readonly cri?: CriRuntimeName;
  /** Set if the installed CNI plug-in connects the pods of that runtime. */
  readonly externalNetwork?: ExternalNetworkChoice | undefined;
}

/**
 * The settings of the last start. Absent for a standalone agent. The log archive's limits are among them so that
 * omitting a flag deletes no logs.
 */
export interface PersistedSettings extends LogArchiveFlags {
  readonly apiHost?: string;
  readonly apiPort?: number;
  readonly dashboardPort?: number | undefined;
  /** Persisted so that omitting the flag cannot turn RBAC off. */
  readonly authorizationMode?: AuthorizationMode | undefined;
}

/** The files that this module writes to the data directory. */
export const machineFiles = ['machine.json', 'node-shapes.yaml'] as const;
const [machineFile, shapesCopy] = machineFiles;

export function readPersistedMachine(dataDirectory: string): PersistedMachine | undefined {
  return tryReadJson(path.join(dataDirectory, machineFile));
}

type RuntimeChoice = Pick<MachineOptions, 'runtime'> & Pick<PersistedMachine, 'externalNetwork'>;

export const isNetworkPluginChanged = ({ externalNetwork }: RuntimeChoice, dataDirectory: string): boolean =>
  !externalNetwork !== !readPersistedMachine(dataDirectory)?.externalNetwork;

/** Whether the node has, or last had, its containers in another runtime or on another network plug-in. */
export function isRuntimeChanged(machine: RuntimeChoice, dataDirectory: string): boolean {
  const persisted = readPersistedMachine(dataDirectory);
  const before = persisted?.cri ?? (persisted?.docker && 'docker');
  if (machine.runtime === 'simulated' || before === undefined) return false;
  return before !== machine.runtime || isNetworkPluginChanged(machine, dataDirectory);
}

/** The Docker Engine that had the node's containers, if it now has another address. */
export function formerEngineOf(docker: DockerAddress, dataDirectory: string): DockerAddress | undefined {
  const before = readPersistedMachine(dataDirectory)?.docker;
  return deepEqual(before, docker) ? undefined : before;
}

/** Call this once the cluster is running, so that a failed start changes nothing. */
export function persistMachine(dataDirectory: string, machine: MachineOptions, settings: PersistedSettings = {}): void {
  const file = path.join(dataDirectory, machineFile);
  const persisted: PersistedMachine = { ...toPersisted(machine, readPersistedMachine(dataDirectory)), ...settings };
  writeFileAtomicSync(file, `${JSON.stringify(persisted)}\n`, 0o644);
  const copy = path.join(dataDirectory, shapesCopy);
  if (machine.runtime === 'simulated' && machine.shapesFile && path.resolve(machine.shapesFile) !== copy)
    writeFileAtomicSync(copy, readFileSync(machine.shapesFile), 0o644);
}

function toPersisted(machine: MachineOptions, before: PersistedMachine = {}): PersistedMachine {
  if (machine.runtime === 'docker') return { runtime: 'docker', docker: machine.docker };
  if (machine.runtime !== 'simulated')
    return { runtime: machine.runtime, cri: machine.runtime, externalNetwork: machine.externalNetwork };
  const { nodes, shapes, isStandIn } = machine;
  const last = {
    ...(before.docker && { docker: before.docker }),
    ...(before.cri && { cri: before.cri, externalNetwork: before.externalNetwork }),
  };
  return isStandIn ? last : { runtime: 'simulated', nodes, ...(shapes && { isShaped: true }), ...last };
}

/**
 * Fills in flags that were not given from the last start. `--nodes` without `--node-shapes` discards the saved shapes.
 */
export function withPersistedDefaults(
  choice: MachineChoice,
  persisted: PersistedMachine | undefined,
  dataDirectory: string,
): MachineChoice {
  if (!persisted?.runtime || choice.nodeShapes !== undefined) return choice;
  const runtime = choice.runtime ?? ((choice.nodes ?? 1) > 1 ? 'simulated' : persisted.runtime);
  if (runtime !== 'simulated' || persisted.runtime !== 'simulated' || choice.nodes !== undefined)
    return { ...choice, runtime };
  const shapes = persisted.isShaped && { nodeShapes: path.join(dataDirectory, shapesCopy) };
  return { ...choice, runtime, nodes: persisted.nodes, ...shapes };
}
