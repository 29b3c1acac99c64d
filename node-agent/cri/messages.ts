/**
 * The messages of the Container Runtime Interface, version 1, as far as they are used. Names and field numbers are
 * those of api.proto in https://github.com/kubernetes/cri-api.
 */
import { flag, list, type Message, message, text, textMap, whole, wholes } from '../../runtime/grpc/protobuf.js';

export const namespaceMode = { pod: 0, container: 1, node: 2, target: 3 } as const;
export const profileType = { runtimeDefault: 0, unconfined: 1, localhost: 2 } as const;
export const containerState = { created: 0, running: 1, exited: 2, unknown: 3 } as const;
export const SANDBOX_READY = 0;

export const boxed = message({ value: [1, whole] });
export const imageSpec = message({ image: [1, text], userSpecifiedImage: [18, text] });
const idMappings = list(message({ hostId: [1, whole], containerId: [2, whole], length: [3, whole] }));
const profile = message({ type: [1, whole], localhostRef: [2, text] });
const seLinux = message({ user: [1, text], role: [2, text], type: [3, text], level: [4, text] });

const namespaces = message({
  network: [1, whole],
  pid: [2, whole],
  ipc: [3, whole],
  targetId: [4, text],
  users: [5, message({ mode: [1, whole], uids: [2, idMappings], gids: [3, idMappings] })],
});

const sandboxSecurity = message({
  namespaces: [1, namespaces],
  seLinux: [2, seLinux],
  runAsUser: [3, boxed],
  readonlyRootfs: [4, flag],
  privileged: [6, flag],
  runAsGroup: [8, boxed],
  seccomp: [9, profile],
});

export const sandboxConfig = {
  metadata: [1, message({ name: [1, text], uid: [2, text], namespace: [3, text], attempt: [4, whole] })],
  hostname: [2, text],
  logDirectory: [3, text],
  dns: [4, message({ servers: [1, list(text)], searches: [2, list(text)], options: [3, list(text)] })],
  portMappings: [
    5,
    list(message({ protocol: [1, whole], containerPort: [2, whole], hostPort: [3, whole], hostIp: [4, text] })),
  ],
  labels: [6, textMap],
  annotations: [7, textMap],
  linux: [8, message({ cgroupParent: [1, text], security: [2, sandboxSecurity], sysctls: [3, textMap] })],
} as const;
export type SandboxConfig = Message<typeof sandboxConfig>;

export const sandboxStatus = {
  id: [1, text],
  state: [3, whole],
  createdAtNs: [4, whole],
  network: [5, message({ ip: [1, text], additionalIps: [2, list(message({ ip: [1, text] }))] })],
  labels: [7, textMap],
  annotations: [8, textMap],
} as const;
export type SandboxStatus = Message<typeof sandboxStatus>;

export const resources = {
  cpuPeriod: [1, whole],
  cpuQuota: [2, whole],
  cpuShares: [3, whole],
  memoryBytes: [4, whole],
  oomScoreAdj: [5, whole],
  hugePages: [8, list(message({ pageSize: [1, text], limit: [2, whole] }))],
  unified: [9, textMap],
  memoryAndSwapBytes: [10, whole],
} as const;
export type Resources = Message<typeof resources>;

const containerSecurity = {
  capabilities: [1, message({ add: [1, list(text)], drop: [2, list(text)] })],
  privileged: [2, flag],
  namespaces: [3, namespaces],
  seLinux: [4, seLinux],
  runAsUser: [5, boxed],
  runAsUsername: [6, text],
  readonlyRootfs: [7, flag],
  supplementalGroups: [8, wholes],
  noNewPrivileges: [11, flag],
  runAsGroup: [12, boxed],
  maskedPaths: [13, list(text)],
  readonlyPaths: [14, list(text)],
  seccomp: [15, profile],
  appArmor: [16, profile],
  /** An enumeration in which 1 is `Strict`. */
  hasStrictGroups: [17, flag],
} as const;
export type ContainerSecurity = Message<typeof containerSecurity>;

const mount = message({
  containerPath: [1, text],
  hostPath: [2, text],
  readonly: [3, flag],
  relabel: [4, flag],
  propagation: [5, whole],
  uids: [6, idMappings],
  gids: [7, idMappings],
  recursiveReadOnly: [8, flag],
});

export const containerConfig = {
  metadata: [1, message({ name: [1, text], attempt: [2, whole] })],
  image: [2, imageSpec],
  command: [3, list(text)],
  args: [4, list(text)],
  workingDir: [5, text],
  env: [6, list(message({ name: [1, text], value: [2, text] }))],
  mounts: [7, list(mount)],
  devices: [8, list(message({ containerPath: [1, text], hostPath: [2, text], permissions: [3, text] }))],
  labels: [9, textMap],
  annotations: [10, textMap],
  logPath: [11, text],
  stdin: [12, flag],
  stdinOnce: [13, flag],
  tty: [14, flag],
  linux: [15, message({ resources: [1, message(resources)], security: [2, message(containerSecurity)] })],
  cdiDevices: [17, list(message({ name: [1, text] }))],
  stopSignal: [18, whole],
} as const;
export type ContainerConfig = Message<typeof containerConfig>;

export const containerStatus = {
  id: [1, text],
  state: [3, whole],
  createdAtNs: [4, whole],
  startedAtNs: [5, whole],
  finishedAtNs: [6, whole],
  exitCode: [7, whole],
  image: [8, imageSpec],
  reason: [10, text],
  message: [11, text],
  labels: [12, textMap],
  annotations: [13, textMap],
  user: [18, message({ linux: [1, message({ uid: [1, whole], gid: [2, whole], groups: [3, wholes] })] })],
  stopSignal: [19, whole],
} as const;
export type ContainerStatus = Message<typeof containerStatus>;

export const image = {
  id: [1, text],
  repoTags: [2, list(text)],
  repoDigests: [3, list(text)],
  sizeBytes: [4, whole],
  uid: [5, boxed],
  username: [6, text],
} as const;
export type Image = Message<typeof image>;

/** Zero stands for "never". */
export const msOf = (nanoseconds: number | undefined): number | undefined =>
  nanoseconds && nanoseconds > 0 ? Math.floor(nanoseconds / 1e6) : undefined;
