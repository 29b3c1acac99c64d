/**
 * The gRPC messages that a node sends to a CSI driver and to its registrar sidecar. See
 * https://github.com/container-storage-interface/spec and the kubelet's `pluginregistration`.
 */
import { flag, list, message, text, textMap, whole } from '../../../runtime/grpc/protobuf.js';

const emptyMessage = {} as const;

const capability = {
  block: [1, message(emptyMessage)],
  mount: [2, message({ fsType: [1, text], flags: [2, list(text)], group: [3, text] })],
  access: [3, message({ mode: [1, whole] })],
} as const;

const REGISTRATION = '/pluginregistration.Registration';
const NODE = '/csi.v1.Node';

export const getPlugin = {
  path: `${REGISTRATION}/GetInfo`,
  request: emptyMessage,
  reply: { type: [1, text], name: [2, text], endpoint: [3, text], versions: [4, list(text)] },
} as const;

export const notifyRegistrationStatus = {
  path: `${REGISTRATION}/NotifyRegistrationStatus`,
  request: { isRegistered: [1, flag], error: [2, text] },
  reply: emptyMessage,
} as const;

export const getNode = {
  path: `${NODE}/NodeGetInfo`,
  request: emptyMessage,
  reply: { id: [1, text], volumesMax: [2, whole], topology: [3, message({ segments: [1, textMap] })] },
} as const;

export const getCapabilities = {
  path: `${NODE}/NodeGetCapabilities`,
  request: emptyMessage,
  reply: { capabilities: [1, list(message({ rpc: [1, message({ type: [1, whole] })] }))] },
} as const;

export const stageVolume = {
  path: `${NODE}/NodeStageVolume`,
  request: {
    volumeId: [1, text],
    publishContext: [2, textMap],
    stagingPath: [3, text],
    capability: [4, message(capability)],
    secrets: [5, textMap],
    context: [6, textMap],
  },
  reply: emptyMessage,
} as const;

export const unstageVolume = {
  path: `${NODE}/NodeUnstageVolume`,
  request: { volumeId: [1, text], stagingPath: [2, text] },
  reply: emptyMessage,
} as const;

export const publishVolume = {
  path: `${NODE}/NodePublishVolume`,
  request: {
    volumeId: [1, text],
    publishContext: [2, textMap],
    stagingPath: [3, text],
    targetPath: [4, text],
    capability: [5, message(capability)],
    isReadOnly: [6, flag],
    secrets: [7, textMap],
    context: [8, textMap],
  },
  reply: emptyMessage,
} as const;

export const unpublishVolume = {
  path: `${NODE}/NodeUnpublishVolume`,
  request: { volumeId: [1, text], targetPath: [2, text] },
  reply: emptyMessage,
} as const;

export const expandVolume = {
  path: `${NODE}/NodeExpandVolume`,
  request: {
    volumeId: [1, text],
    path: [2, text],
    range: [3, message({ requiredBytes: [1, whole], limitBytes: [2, whole] })],
    stagingPath: [4, text],
    capability: [5, message(capability)],
    secrets: [6, textMap],
  },
  reply: { bytes: [1, whole] },
} as const;

/** NodeServiceCapability.RPC.Type */
export const nodeCapabilities = { stage: 1, expand: 3, singleNodeMultiWriter: 5, setGroup: 6 } as const;
