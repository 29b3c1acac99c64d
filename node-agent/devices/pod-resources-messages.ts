/** The kubelet's PodResourcesLister service (k8s.io/kubelet/pkg/apis/podresources/v1), without CPUs and memory. */
import { list, message, text } from '../../runtime/grpc/protobuf.js';

const SERVICE = '/v1.PodResourcesLister';

const devices = list(message({ resource: [1, text], ids: [2, list(text)] }));

const claimedDevice = {
  cdi: [1, list(message({ name: [1, text] }))],
  driver: [2, text],
  pool: [3, text],
  device: [4, text],
  shareID: [5, text],
} as const;

const claim = { name: [2, text], namespace: [3, text], devices: [4, list(message(claimedDevice))] } as const;
const container = { name: [1, text], devices: [2, devices], claims: [5, list(message(claim))] } as const;
export const podResources = {
  name: [1, text],
  namespace: [2, text],
  containers: [3, list(message(container))],
} as const;

export const listPodResources = {
  path: `${SERVICE}/List`,
  request: {},
  reply: { pods: [1, list(message(podResources))] },
} as const;

export const getPodResources = {
  path: `${SERVICE}/Get`,
  request: { name: [1, text], namespace: [2, text] },
  reply: { pod: [1, message(podResources)] },
} as const;

export const getAllocatableResources = {
  path: `${SERVICE}/GetAllocatableResources`,
  request: {},
  reply: { devices: [1, devices] },
} as const;
