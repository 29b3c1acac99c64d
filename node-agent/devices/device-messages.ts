/**
 * The kubelet's device plugin API, v1beta1:
 * https://kubernetes.io/docs/concepts/extend-kubernetes/compute-storage-net/device-plugins/
 */
import { flag, list, message, text, textMap, whole } from '../../runtime/grpc/protobuf.js';

export const DEVICE_API = 'v1beta1';

const emptyMessage = {} as const;
const options = { preStart: [1, flag], preference: [2, flag] } as const;
const PLUGIN = `/${DEVICE_API}.DevicePlugin`;

/** Called by plugins. */
export const register = {
  path: `/${DEVICE_API}.Registration/Register`,
  request: { version: [1, text], endpoint: [2, text], resource: [3, text], options: [4, message(options)] },
  reply: emptyMessage,
} as const;

export const getOptions = { path: `${PLUGIN}/GetDevicePluginOptions`, request: emptyMessage, reply: options } as const;

export const listAndWatch = {
  path: `${PLUGIN}/ListAndWatch`,
  request: emptyMessage,
  reply: { devices: [1, list(message({ id: [1, text], health: [2, text] }))] },
} as const;

export const preferredAllocation = {
  path: `${PLUGIN}/GetPreferredAllocation`,
  request: {
    containers: [1, list(message({ available: [1, list(text)], included: [2, list(text)], size: [3, whole] }))],
  },
  reply: { containers: [1, list(message({ ids: [1, list(text)] }))] },
} as const;

const granted = {
  env: [1, textMap],
  mounts: [2, list(message({ containerPath: [1, text], hostPath: [2, text], readOnly: [3, flag] }))],
  devices: [3, list(message({ containerPath: [1, text], hostPath: [2, text], permissions: [3, text] }))],
  cdi: [5, list(message({ name: [1, text] }))],
} as const;

export const allocate = {
  path: `${PLUGIN}/Allocate`,
  request: { containers: [1, list(message({ ids: [1, list(text)] }))] },
  reply: { containers: [1, list(message(granted))] },
} as const;

export const preStartContainer = {
  path: `${PLUGIN}/PreStartContainer`,
  request: { ids: [1, list(text)] },
  reply: emptyMessage,
} as const;
