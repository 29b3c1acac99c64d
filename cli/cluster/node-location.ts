/** Decides whether the node runs in a container on the engine's machine, or in this process. */
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { dockerHostOf } from '../../node-agent/containers/docker-address.js';
import { readContainerRecord } from '../../server/node/container/container-record.js';
import { resolveDockerAddress } from '../../server/node/runtimes/docker-address.js';
import { isEngineReachable } from '../../server/node/runtimes/docker-engine.js';
import type { MachineOptions } from '../../server/node/machine.js';
import { readPersistedMachine, withPersistedDefaults } from '../../server/node/persisted-machine.js';
import { describeRuntime } from '../../server/flags/runtime-name.js';
import { commandLine, dataFlag } from '../../server/process/command-line.js';
import type { Progress } from '../../server/process/progress.js';
import { confirm, isInteractive } from '../../server/process/prompt.js';
import type { UpOptions } from '../flags/up/up-options.js';

type Switch = UpOptions['nodeContainer'];

const QUESTION = `Services, cluster DNS and NetworkPolicies need root. Troupe can run its node in a privileged container instead.
That container has root access to this machine, which the docker group already grants you. Run the node there?`;

/** The location that the cluster's node has had so far. Undefined if it has never run real containers. */
function persistedSwitch(dataDirectory: string): Switch {
  const hasRun = readPersistedMachine(dataDirectory)?.docker !== undefined;
  if (readContainerRecord(dataDirectory)) return 'on';
  return hasRun || existsSync(path.join(dataDirectory, 'agent.json')) ? 'off' : undefined;
}

/** Returns the flag that a node in a container cannot honour. */
function findUnsupportedFlag(options: UpOptions): string | undefined {
  const given = {
    '--bus': options.bus,
    '--shutdown-grace-period': options.shutdownGracePeriod,
    '--image-credential-provider-config': options.imageCredentialProviderConfig,
    '--service-driver ipvs': options.serviceDriver === 'ipvs' || undefined,
  };
  return Object.entries(given).find(([, value]) => value !== undefined)?.[0];
}

/** Asks a Linux user without root, once for each cluster. Returns undefined without asking in any other case. */
export async function askForNodeContainer(given: UpOptions, dataDirectory: string): Promise<Switch> {
  const mayAsk = isInteractive() && process.stderr.isTTY && !given.yes && given.nodeContainer === undefined;
  if (!mayAsk || process.platform !== 'linux' || process.geteuid?.() === 0) return undefined;
  const {
    runtime,
    nodes = 1,
    nodeShapes,
  } = withPersistedDefaults(given, readPersistedMachine(dataDirectory), dataDirectory);
  if ((runtime ?? 'docker') !== 'docker' || nodes > 1 || nodeShapes !== undefined || given.network === 'off')
    return undefined;
  if (persistedSwitch(dataDirectory) !== undefined || findUnsupportedFlag(given) !== undefined) return undefined;
  const docker = resolveDockerAddress();
  if (!(await isEngineReachable(docker))) return undefined;
  if ((await (await import('../../server/node/runtimes/docker-location.js')).locateEngine(docker)) !== 'here')
    return undefined;
  return (await confirm(QUESTION, true)) ? 'on' : 'off';
}

/** Adds the container to the options if the node runs in one, and builds its image. Throws a one-line Error. */
export async function locateNode(
  machine: MachineOptions,
  options: UpOptions,
  dataDirectory: string,
  progress: Progress,
): Promise<MachineOptions> {
  const requested = options.nodeContainer;
  if (machine.runtime !== 'docker') {
    if (requested === 'on')
      throw new Error(
        `--node-container on requires a Docker Engine, but containers ${machine.runtime === 'simulated' ? 'are simulated' : `run in ${describeRuntime(machine.runtime)}`}`,
      );
    return machine;
  }
  const persisted = persistedSwitch(dataDirectory);
  if (requested && persisted && requested !== persisted)
    throw new Error(
      `this cluster was created with --node-container ${persisted}, and its volumes cannot be moved. Choose another directory with --data, or delete the cluster: ${commandLine('down', [...dataFlag(dataDirectory), '--purge'])}`,
    );
  const unsupported = findUnsupportedFlag(options);
  const isNeeded = machine.engineLocation === 'elsewhere' && unsupported === undefined;
  if ((persisted ?? requested ?? (isNeeded ? 'on' : 'off')) === 'off') return machine;
  if (unsupported !== undefined) throw new Error(`${unsupported} does not work with a node in a container: remove it`);
  if (options.edgeAddress !== undefined)
    throw new Error(
      '--edge-address does not work with a node in a container, which only this machine reaches: remove it',
    );
  if (isNeeded && !persisted && !requested)
    progress.print(
      `The Docker Engine at ${dockerHostOf(machine.docker)} runs on another machine, so the node runs there, in a privileged container.`,
    );
  const edgePorts = options.edgePorts ?? readContainerRecord(dataDirectory)?.edgePorts ?? defaultEdgePorts();
  const { prepareContainerNode } = await import('../../server/node/container/prepare-container-node.js');
  return { ...machine, container: await prepareContainerNode(machine.docker, { ...options, edgePorts }, progress) };
}

/** On Linux, only root can usually listen on port 80. */
export function defaultEdgePorts(): string {
  const setting = '/proc/sys/net/ipv4/ip_unprivileged_port_start';
  const isRestricted = process.geteuid?.() !== 0 && existsSync(setting) && Number(readFileSync(setting, 'utf8')) > 80;
  return isRestricted ? '8080,8443' : '80,443';
}
