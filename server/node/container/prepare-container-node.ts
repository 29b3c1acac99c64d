/** What a node in a container needs before the cluster starts: a suitable engine, its image, its name and its flags. */
import type { DockerAddress } from '../../../node-agent/containers/docker-address.js';
import { Engine } from '../../../node-agent/containers/docker/engine.js';
import type { DockerInfo } from '../../../node-agent/containers/docker/host-info.js';
import { SystemClock } from '../../../runtime/process/clock.js';
import { pickIngressProxyFlags } from '../../flags/ingress-proxy-flags.js';
import type { Progress } from '../../process/progress.js';
import type { ContainerNodeOptions } from './container-node.js';
import { ensureNodeImage } from './node-image.js';

const ARCHITECTURES = ['x86_64', 'amd64', 'aarch64', 'arm64'];

/** Returns the engine's host name, which becomes the node's name. Throws a one-line Error. */
export async function prepareContainerNode(
  docker: DockerAddress,
  flags: ContainerNodeOptions['choice'],
  progress: Progress,
): Promise<ContainerNodeOptions> {
  const info = await prepareEngine(docker, progress);
  const { allowedUnsafeSysctls, seccompDefault, systemReserved, evictionHard, dnsUpstream, dns, yes } = flags;
  const { logArchiveSize, logRetention, edgePorts, stallLimit } = flags;
  const own = { allowedUnsafeSysctls, seccompDefault, systemReserved, evictionHard, dnsUpstream, dns, yes };
  const choice = { ...own, ...pickIngressProxyFlags(flags), logArchiveSize, logRetention, edgePorts, stallLimit };
  return { name: info.Name ?? 'node', choice: { ...choice, serviceDriver: 'nftables' } };
}

async function prepareEngine(docker: DockerAddress, progress: Progress): Promise<DockerInfo> {
  const engine = new Engine(docker, new SystemClock());
  const info = await inspectEngine(engine, 'start with --node-container off, which has no Services');
  await ensureNodeImage(engine, progress);
  return info;
}

/** Throws a one-line Error if the engine cannot run a node in a container. `otherwise` is the way around a rootless one. */
export async function inspectEngine(engine: Engine, otherwise: string): Promise<DockerInfo> {
  const info: DockerInfo = await engine.call((api) => api.info());
  if (info.OSType !== 'linux' || !ARCHITECTURES.includes(info.Architecture))
    throw new Error(
      `the Docker Engine runs ${info.OSType} containers on ${info.Architecture}, but a node in a container needs Linux on amd64 or arm64`,
    );
  if (info.SecurityOptions?.includes('name=rootless'))
    throw new Error(
      `a rootless engine cannot run the node in a container: use an engine that runs as root, or ${otherwise}`,
    );
  return info;
}
