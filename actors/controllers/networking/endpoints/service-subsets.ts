/** Computes the subsets of a Service's Endpoints object. Pure. */
import type { Service } from '../../../../schemas/meta/object.js';
import type { PodItem } from '../../pod-view.js';
import { familiesOf, hostnameIn, ipsOf } from './service-slices.js';
import { isHeadless } from './service-view.js';
import { packSubsets, type Port, type AddressPort, type Subset } from './subsets.js';
import { targetPorts } from './target-ports.js';
import { isSpare } from '../../../../schemas/kinds/pod/spares.js';

/** Returns the pod's IP of the Service's primary family. Endpoints hold only one family. */
function ipOf(service: Service, pod: PodItem): string | undefined {
  const ofPod = pod.address!.ips[0]!.includes(':') ? 'IPv6' : 'IPv4';
  const families = familiesOf(service);
  return ipsOf(pod.address!, families.length === 1 || service.spec?.ipFamilies?.length ? families[0]! : ofPod)[0];
}

function* portsOf(service: Service, pod: PodItem): Iterable<Port | undefined> {
  // A headless Service needs no ports: its pods are reachable on any port.
  if (!service.spec?.ports?.length && isHeadless(service)) yield undefined;
  for (const { name, ...port } of targetPorts(service, pod.address!)) yield { ...(name && { name }), ...port };
}

function* reachedIn(service: Service, pods: readonly PodItem[]): Iterable<AddressPort> {
  const isEverything = service.spec?.publishNotReadyAddresses === true;
  for (const pod of pods) {
    const ip = ipOf(service, pod);
    if (ip === undefined || (isSpare(pod) && !pod.ready)) continue;
    const { namespace, name, uid, nodeName } = pod;
    const hostname = hostnameIn(service, pod.address!);
    const targetRef = { kind: 'Pod', namespace, name, uid };
    const address = { ip, ...(hostname && { hostname }), nodeName, targetRef };
    for (const port of portsOf(service, pod)) yield { address, ready: isEverything || pod.ready, port };
  }
}

/** Excludes terminating pods, unless the Service publishes unready addresses. */
export const listedPods = ({ spec }: Service, pods: readonly PodItem[]): readonly PodItem[] =>
  spec?.publishNotReadyAddresses ? pods : pods.filter(({ terminating }) => !terminating);

/** `pods` is the result of `listedPods`. */
export const serviceSubsets = (service: Service, pods: readonly PodItem[]): Subset[] =>
  packSubsets(reachedIn(service, pods));
