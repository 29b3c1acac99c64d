/**
 * Tells monitoring agents, such as GPU exporters, which container has which devices:
 * https://kubernetes.io/docs/concepts/extend-kubernetes/compute-storage-net/device-plugins/#monitoring-device-plugin-resources.
 */
import type { Pod } from '../../schemas/meta/object.js';
import { GrpcServer } from '../../runtime/grpc/grpc-server.js';
import type { Message } from '../../runtime/grpc/protobuf.js';
import type { NodeClaims } from '../claims/node-claims.js';
import type { DevicePlugins } from './device-plugins.js';
import {
  getAllocatableResources,
  getPodResources,
  listPodResources,
  type podResources,
} from './pod-resources-messages.js';

export interface PodResourceSources {
  /** The pods that hold resources on this node. */
  activePods(): readonly Pod[];
  readonly claimedDevices: NodeClaims['devicesOf'];
}

type Plugins = Pick<DevicePlugins, 'allocations' | 'healthy'>;

async function resourcesOf(
  pod: Pod,
  sources: PodResourceSources,
  plugins: Plugins,
): Promise<Message<typeof podResources>> {
  const { name, namespace, uid } = pod.metadata;
  const sidecars = (pod.spec.initContainers ?? []).filter(({ restartPolicy }) => restartPolicy === 'Always');
  const running = [...sidecars, ...pod.spec.containers];
  const containers = running.map(async ({ name: container }) => ({
    name: container,
    devices: plugins.allocations.filter((each) => each.pod === uid && each.container === container),
    claims: (await sources.claimedDevices(uid, container)).map(({ claim, devices }) => ({
      name: claim.name,
      namespace: claim.namespace,
      devices: devices.map((device) => ({ ...device, cdi: device.cdi.map((id) => ({ name: id })) })),
    })),
  }));
  return { name, namespace, containers: await Promise.all(containers) };
}

export async function servePodResources(
  socket: string,
  sources: PodResourceSources,
  plugins: Plugins,
): Promise<GrpcServer> {
  const server = new GrpcServer()
    .answer(listPodResources, async () => ({
      pods: await Promise.all(sources.activePods().map((pod) => resourcesOf(pod, sources, plugins))),
    }))
    .answer(getPodResources, async ({ name, namespace }) => {
      const pod = sources
        .activePods()
        .find(({ metadata }) => metadata.name === name && metadata.namespace === namespace);
      if (!pod) throw new Error(`pod ${name} in namespace ${namespace} not found`);
      return { pod: await resourcesOf(pod, sources, plugins) };
    })
    .answer(getAllocatableResources, () => ({ devices: plugins.healthy }));
  await server.listen(socket);
  return server;
}
