/** The calls of the Container Runtime Interface that are used. See messages.ts. */
import { bytes, type Fields, flag, list, message, text, textMap, whole, wholes } from '../../runtime/grpc/protobuf.js';
import {
  boxed,
  containerConfig,
  containerStatus,
  image,
  imageSpec,
  resources,
  sandboxConfig,
  sandboxStatus,
} from './messages.js';

/** containerd sends up to 16 MiB each of a command's stdout and stderr. */
const REPLY_BYTES_MAX = 33 * 1024 ** 2;

const methodOf =
  (service: string) =>
  <const Q extends Fields, const A extends Fields>(name: string, request: Q, reply: A) => ({
    path: `/runtime.v1.${service}/${name}`,
    request,
    reply,
    replyBytesMax: REPLY_BYTES_MAX,
  });
const [runtime, images] = [methodOf('RuntimeService'), methodOf('ImageService')];

const id = { id: [1, text] } as const;
const url = { url: [1, text] } as const;
const sandboxFilter = { filter: [1, message({ state: [2, boxed], labels: [3, textMap] })] } as const;
const containerFilter = { filter: [1, message({ state: [2, boxed], labels: [4, textMap] })] } as const;
const conditions = list(message({ type: [1, text], isTrue: [2, flag], message: [4, text] }));
const handlerFeatures = message({ recursiveReadOnly: [1, flag], userNamespaces: [2, flag] });
const filesystem = message({ id: [2, message({ mountpoint: [1, text] })], usedBytes: [3, boxed] });
const stats = message({
  cpu: [2, message({ nanoseconds: [2, boxed] })],
  memory: [3, message({ workingSetBytes: [2, boxed], usageBytes: [4, boxed], rssBytes: [5, boxed] })],
  writableLayer: [4, filesystem],
  swap: [5, message({ usageBytes: [3, boxed] })],
});
const auth = message({ username: [1, text], password: [2, text], identityToken: [5, text] });

export const cri = {
  version: runtime('Version', {}, { name: [2, text], version: [3, text] }),
  status: runtime(
    'Status',
    { verbose: [1, flag] },
    {
      status: [1, message({ conditions: [1, conditions] })],
      info: [2, textMap],
      handlers: [3, list(message({ name: [1, text], features: [2, handlerFeatures] }))],
      features: [4, message({ supplementalGroupsPolicy: [1, flag] })],
    },
  ),
  /** The driver is an enumeration in which 0 is systemd. */
  runtimeConfig: runtime('RuntimeConfig', {}, { linux: [1, message({ usesCgroupfs: [1, flag] })] }),
  events: runtime('GetContainerEvents', {}, { ...id, type: [2, whole] }),

  runSandbox: runtime('RunPodSandbox', { config: [1, message(sandboxConfig)], handler: [2, text] }, id),
  stopSandbox: runtime('StopPodSandbox', id, {}),
  removeSandbox: runtime('RemovePodSandbox', id, {}),
  sandboxStatus: runtime(
    'PodSandboxStatus',
    { ...id, verbose: [2, flag] },
    { status: [1, message(sandboxStatus)], info: [2, textMap] },
  ),
  listSandboxes: runtime('ListPodSandbox', sandboxFilter, { items: [1, list(message({ ...id, state: [3, whole] }))] }),
  listSandboxLabels: runtime('ListPodSandbox', sandboxFilter, {
    items: [1, list(message({ ...id, labels: [5, textMap] }))],
  }),

  createContainer: runtime(
    'CreateContainer',
    { sandboxId: [1, text], config: [2, message(containerConfig)], sandboxConfig: [3, message(sandboxConfig)] },
    id,
  ),
  startContainer: runtime('StartContainer', id, {}),
  stopContainer: runtime('StopContainer', { ...id, graceSeconds: [2, whole] }, {}),
  removeContainer: runtime('RemoveContainer', id, {}),
  containerStatus: runtime('ContainerStatus', id, { status: [1, message(containerStatus)] }),
  listContainers: runtime('ListContainers', containerFilter, {
    items: [1, list(message({ ...id, imageRef: [5, text], state: [6, whole], imageId: [10, text] }))],
  }),
  updateResources: runtime('UpdateContainerResources', { ...id, linux: [2, message(resources)] }, {}),
  stats: runtime('ContainerStats', id, { stats: [1, stats] }),
  reopenLog: runtime('ReopenContainerLog', id, {}),

  execSync: runtime(
    'ExecSync',
    { ...id, command: [2, list(text)], timeoutSeconds: [3, whole] },
    { stdout: [1, bytes], stderr: [2, bytes], exitCode: [3, whole] },
  ),
  exec: runtime(
    'Exec',
    { ...id, command: [2, list(text)], tty: [3, flag], stdin: [4, flag], stdout: [5, flag], stderr: [6, flag] },
    url,
  ),
  attach: runtime('Attach', { ...id, stdin: [2, flag], tty: [3, flag], stdout: [4, flag], stderr: [5, flag] }, url),
  portForward: runtime('PortForward', { ...id, ports: [2, wholes] }, url),

  listImages: images('ListImages', {}, { images: [1, list(message(image))] }),
  imageStatus: images(
    'ImageStatus',
    { image: [1, imageSpec], verbose: [2, flag] },
    { image: [1, message(image)], info: [2, textMap] },
  ),
  pullImage: images('PullImage', { image: [1, imageSpec], auth: [2, auth] }, id),
  removeImage: images('RemoveImage', { image: [1, imageSpec] }, {}),
  imageFilesystems: images('ImageFsInfo', {}, { filesystems: [1, list(filesystem)] }),
};

/** The containerd namespace that holds CRI's images and containers. */
export const CONTAINERD_NAMESPACE = 'k8s.io';

const metadata = { 'containerd-namespace': CONTAINERD_NAMESPACE };

/** From containerd's own API: signals a container's main process, and waits for its exit. */
export const tasks = {
  kill: {
    path: '/containerd.services.tasks.v1.Tasks/Kill',
    request: { ...id, signal: [3, whole] },
    reply: {},
    metadata,
  },
  wait: { path: '/containerd.services.tasks.v1.Tasks/Wait', request: id, reply: {}, metadata },
} as const;

/** From containerd's own API: streams a blob, such as an image's configuration. */
export const readContent = {
  path: '/containerd.services.content.v1.Content/Read',
  request: { digest: [1, text], sizeBytes: [3, whole] },
  reply: { data: [2, bytes] },
  metadata,
} as const;

/** From containerd's own API: lists the unfinished downloads. */
export const listDownloads = {
  path: '/containerd.services.content.v1.Content/ListStatuses',
  request: {},
  reply: { items: [1, list(message({ ref: [3, text], offset: [4, whole] }))] },
  metadata,
} as const;
