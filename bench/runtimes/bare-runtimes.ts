/** The baselines: pods that a client starts with nothing but the runtime's own calls. */
import { randomUUID } from 'node:crypto';
import { Readable } from 'node:stream';
import Docker from 'dockerode';
import { installCniPlugin, PLUGIN_PID, writePlan } from '../../node-agent/cri/cni-plugin.js';
import { CriClient } from '../../node-agent/cri/cri-client.js';
import { busyboxImage } from '../../node-agent/cri/import-images.js';
import { namespaceMode, profileType } from '../../node-agent/cri/messages.js';
import { cri } from '../../node-agent/cri/methods.js';
import { queryRuntimeFacts } from '../../node-agent/cri/runtime-facts.js';
import { PodAddresses } from '../../node-agent/network/pod-addresses.js';
import { runExecutable } from '../../node-agent/network/executables.js';
import { PodLinks } from '../../node-agent/network/pod-links.js';
import { SystemClock } from '../../runtime/process/clock.js';
import { parseIpRange } from '../../schemas/go/ip-address.js';
import { imageStoreOf } from '../../server/node/runtimes/image-store.js';
import { OwnContainerd } from '../../server/node/runtimes/own-containerd.js';

export const IMAGE = 'docker.io/troupe-bench/sleep:1';

/** Starts one pod, and returns the function that removes it. */
export type StartPod = () => Promise<() => Promise<unknown>>;

export async function importImage(dataDirectory: string): Promise<void> {
  await imageStoreOf(dataDirectory).import(Readable.from([await busyboxImage(IMAGE, {}, { Cmd: ['sleep', '3600'] })]));
}

/** Uses the engine at DOCKER_HOST, and its bridge. */
export function bareDocker(): StartPod {
  const engine = new Docker();
  return async () => {
    const sandbox = await engine.createContainer({ Image: IMAGE });
    await sandbox.start();
    const container = await engine.createContainer({
      Image: IMAGE,
      HostConfig: { NetworkMode: `container:${sandbox.id}` },
    });
    await container.start();
    return () => container.remove({ force: true }).then(() => sandbox.remove({ force: true }));
  };
}

/** Uses the containerd of a cluster that has run a pod, and Troupe's CNI plug-in. */
export async function bareContainerd(dataDirectory: string): Promise<StartPod> {
  const clock = new SystemClock();
  const client = new CriClient(new OwnContainerd(dataDirectory).socketPath, clock);
  installCniPlugin((await queryRuntimeFacts(client)).cni);
  const [addresses, gateway] = [new PodAddresses(parseIpRange('10.9.0.0/22')!), '10.9.0.1'];
  await runExecutable('ip', ['address', 'add', `${gateway}/32`, 'dev', 'lo']);
  const links = new PodLinks({ addresses, gateway, mark: 'bare000', clock });
  const security = { namespaces: { pid: namespaceMode.container }, seccomp: { type: profileType.runtimeDefault } };
  return async () => {
    const [uid, address] = [randomUUID(), addresses.allocate()!];
    const removePlan = writePlan(
      { clusterId: 'bare', nodeName: 'bare' },
      uid,
      [address],
      links.linkCommands(address, PLUGIN_PID),
    );
    const sandboxConfig = { metadata: { name: 'bare', namespace: 'bare', uid }, hostname: 'bare', linux: { security } };
    const { id: sandboxId } = await client.call(cri.runSandbox, { config: sandboxConfig }).finally(removePlan);
    const config = { metadata: { name: 'main' }, image: { image: IMAGE }, linux: { security } };
    await client.call(cri.startContainer, await client.call(cri.createContainer, { sandboxId, config, sandboxConfig }));
    return () => client.call(cri.removeSandbox, { id: sandboxId });
  };
}
