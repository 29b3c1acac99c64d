/** What a bundle reads from the container engine. */
import { get } from 'node:http';
import type { IncomingMessage } from 'node:http';
import { json } from 'node:stream/consumers';
import type { DockerAddress } from '../../../node-agent/containers/docker-address.js';
import { resolveDockerAddress } from '../../../server/node/runtimes/docker-address.js';
import { pickFields, within } from './pick-fields.js';
import type { Source } from './source.js';

/** Proxy settings, registry settings and labels are left out. */
const FIELDS = `ServerVersion OperatingSystem KernelVersion Architecture NCPU MemTotal Driver DriverStatus CgroupDriver
  CgroupVersion LoggingDriver DefaultRuntime FirewallBackend SecurityOptions MemoryLimit SwapLimit CpuCfsQuota
  IPv4Forwarding LiveRestoreEnabled Containers ContainersRunning Images DockerRootDir Warnings`;

export const engineSource = (persisted: DockerAddress | undefined): Source => ({
  name: 'versions/engine.json',
  async collect({ signal }) {
    const address = resolveDockerAddress(persisted);
    if (!('socketPath' in address)) throw new Error('the engine is not reached through a Unix socket');
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      get({ socketPath: address.socketPath, path: '/info', signal, agent: false }, resolve).on('error', reject);
    });
    if (response.statusCode !== 200) throw new Error(`the engine responded with status ${response.statusCode}`);
    return { kind: 'json', value: pickFields(await json(response), within('', FIELDS)) };
  },
});
