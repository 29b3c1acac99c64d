/** How a node reaches its CRI runtime, whether Troupe runs that or not. */
import path from 'node:path';
import type { CriRuntimeOptions } from '../../../node-agent/cri/cri-runtime.js';
import { programPath } from '../../dependencies/inspect-dependency.js';
import { readPersistedMachine } from '../persisted-machine.js';
import { SANDBOX_IMAGE } from './containerd-config.js';
import { findCriProblem } from './cri-problem.js';
import { OwnContainerd } from './own-containerd.js';
import { criDirectory } from './runtime-directories.js';
import { type CriRuntimeName, socketOf } from '../../flags/runtime-name.js';

export interface CriEndpoint {
  readonly options: Pick<CriRuntimeOptions, 'socketPath' | 'directory' | 'ctr' | 'sandboxImage'>;
  /** Set if Troupe runs the runtime. */
  readonly containerd: OwnContainerd | undefined;
  /** Starts Troupe's own containerd if necessary. Returns why the runtime does not answer, or undefined if it does. */
  reach(): Promise<string | undefined>;
}

export const NEEDS_ROOT = 'a CRI runtime requires root on Linux: use sudo, or --runtime docker';

/** The data directory must exist. */
export function criEndpointOf(
  name: CriRuntimeName,
  dataDirectory: string,
  isNetworkExternal = readPersistedMachine(dataDirectory)?.externalNetwork !== undefined,
): CriEndpoint {
  const containerd = name === 'containerd' ? new OwnContainerd(dataDirectory, isNetworkExternal) : undefined;
  const socketPath = name === 'containerd' ? containerd!.socketPath : socketOf(name);
  const ctr = { program: programPath('ctr'), snapshotter: containerd?.snapshotter };
  const directory = path.resolve(dataDirectory, criDirectory);
  return {
    options: { socketPath, directory, ctr, sandboxImage: containerd && SANDBOX_IMAGE },
    containerd,
    async reach() {
      if (process.geteuid?.() !== 0) return NEEDS_ROOT;
      if (!containerd) return (await findCriProblem(socketPath))?.reason;
      return containerd.start().then(
        () => undefined,
        ({ message }: Error) => message,
      );
    },
  };
}
