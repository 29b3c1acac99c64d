/** Puts images into a node's container runtime without a registry. A driver is loaded only when it is used. */
import { Readable } from 'node:stream';
import type { BusyboxOptions } from '../../../node-agent/containers/busybox-archive.js';
import { resolveDockerAddress } from './docker-address.js';
import { dockerImageStore } from './docker-images.js';
import { readPersistedMachine } from '../persisted-machine.js';
import { type CriRuntimeName, isCriRuntime } from '../../flags/runtime-name.js';

export interface ImageStore {
  /** Loads the archive of `docker save`, or an OCI archive. Throws a one-line Error. */
  import(archive: Readable): Promise<void>;
  /** Builds the image of a server from the machine's busybox. Idempotent. */
  putBusyboxImage(
    name: string,
    content: BusyboxOptions,
    server: { readonly command: readonly string[]; readonly port: number },
  ): Promise<void>;
}

function criImageStore(runtime: CriRuntimeName, dataDirectory: string): ImageStore {
  const importArchive = async (archive: Readable) => {
    const [{ criEndpointOf }, { importImages }] = await Promise.all([
      import('./cri-endpoint.js'),
      import('../../../node-agent/cri/import-images.js'),
    ]);
    const endpoint = criEndpointOf(runtime, dataDirectory);
    const problem = await endpoint.reach();
    if (problem !== undefined) throw new Error(problem);
    await importImages(endpoint.options, archive);
  };
  return {
    import: importArchive,
    async putBusyboxImage(name, content, { command, port }) {
      const { busyboxImage } = await import('../../../node-agent/cri/import-images.js');
      await importArchive(
        Readable.from([await busyboxImage(name, content, { Cmd: command, ExposedPorts: { [`${port}/tcp`]: {} } })]),
      );
    },
  };
}

/** The node of this data directory must run real containers. */
export function imageStoreOf(dataDirectory: string): ImageStore {
  const { runtime, docker } = readPersistedMachine(dataDirectory) ?? {};
  return isCriRuntime(runtime) ? criImageStore(runtime, dataDirectory) : dockerImageStore(resolveDockerAddress(docker));
}
