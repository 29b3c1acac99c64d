/** Chooses the image of an extension's pod. On a single node, it builds one from the running Node.js. */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { Readable } from 'node:stream';
import type { ConnectOptions } from '../../../client/cluster-client.js';
import { findCluster } from '../../../client/find-cluster.js';
import { imageArchive } from '../../../node-agent/containers/image-archive.js';
import { type TarEntry, tarArchive } from '../../../node-agent/containers/tar-archive.js';
import { isSelfContainedNode } from '../../../runtime/process/self-contained-node.js';
import type { Node } from '../../../schemas/meta/object.js';
import { BASE_IMAGE } from '../../../server/node/container/base-image.js';
import { readPersistedMachine } from '../../../server/node/persisted-machine.js';
import { imageStoreOf } from '../../../server/node/runtimes/image-store.js';
import { followUpLine } from '../../../server/process/command-line.js';
import type { Progress } from '../../../server/process/progress.js';
import { findNodeDirectory } from '../../cluster/find-node-directory.js';

/** No registry has this domain, so nothing else can be pulled under this name. */
const LOCAL_IMAGE = `troupe.invalid/extension-node:${process.versions.node}`;

interface ImageChoice {
  readonly image: string;
  readonly onlyOn?: string | undefined;
  /** Puts the image on the node. */
  readonly provide?: (progress: Progress) => Promise<void>;
}

/** Without the digest, which a copy that users have loaded on nodes without a registry does not have. */
export const PUBLIC_IMAGE = `docker.io/library/${BASE_IMAGE}`;

/** Node.js has its own CA certificates, so it needs only its shared libraries. */
function buildImage(): Buffer {
  const libraries = execFileSync('ldd', [process.execPath], { encoding: 'utf8' }).match(/\/\S+(?= \(0x)/g) ?? [];
  const libc = libraries.find((file) => file.includes('/libc.so'));
  // Before version 2.34, glibc loads its resolvers at run time.
  const resolvers = ['libnss_files.so.2', 'libnss_dns.so.2', 'libresolv.so.2'].map((name) =>
    path.join(path.dirname(libc ?? '/'), name),
  );
  const files = new Map([...libraries, ...resolvers.filter(existsSync)].map((file) => [path.resolve(file), file]));
  const searchPath = new Set([...files.keys()].map((file) => path.dirname(file)));
  files.set('/usr/bin/node', process.execPath);
  const directories = new Set<string>();
  for (const file of files.keys())
    for (let at = path.dirname(file); at !== '/'; at = path.dirname(at)) directories.add(at);
  const layer = tarArchive([
    ...[...directories].sort().map((name): TarEntry => ({ kind: 'directory', name: name.slice(1), mode: 0o755 })),
    ...[...files].map(
      ([name, from]): TarEntry => ({ kind: 'file', name: name.slice(1), content: readFileSync(from), mode: 0o755 }),
    ),
  ]);
  const config = { Env: ['PATH=/usr/bin', `LD_LIBRARY_PATH=${[...searchPath].join(':')}`], Cmd: ['node'] };
  return imageArchive({
    name: LOCAL_IMAGE,
    architecture: process.arch === 'x64' ? 'amd64' : process.arch,
    layer,
    config,
  });
}

/** The data directory of `node`, if it runs on this machine. */
function localDirectoryOf(node: Node, options: ConnectOptions): string | undefined {
  const { bootID, kubeletVersion } = node.status?.nodeInfo ?? {};
  // The node of kind or k3s shares this machine's kernel too, but has another runtime.
  if (process.platform !== 'linux' || !kubeletVersion?.includes('+troupe')) return undefined;
  if (bootID !== readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim()) return undefined;
  // A copy of a kubeconfig does not lead to its cluster's directory.
  for (const candidate of [findCluster(options), findCluster({ data: options.data }, ['workingDirectory', 'fleet'])]) {
    try {
      const directory = findNodeDirectory(candidate);
      if ((readPersistedMachine(directory)?.runtime ?? 'simulated') !== 'simulated') return directory;
    } catch {
      // No node is there.
    }
  }
  return undefined;
}

export function chooseImage(all: readonly Node[], given: string | undefined, options: ConnectOptions): ImageChoice {
  const nodes = all.filter(({ status }) => !status?.nodeInfo?.containerRuntimeVersion?.startsWith('simulated'));
  if (nodes.length === 0)
    throw new Error(
      `this cluster has no node that runs real containers: use \`${followUpLine('extension run', ['FILE'])}\` instead`,
    );
  if (given !== undefined) return { image: given };
  const directory = nodes.length === 1 && isSelfContainedNode() ? localDirectoryOf(nodes[0]!, options) : undefined;
  if (directory === undefined) return { image: PUBLIC_IMAGE };
  const { metadata, status } = nodes[0]!;
  const provide = async (progress: Progress) => {
    if (status?.images?.some(({ names }) => names?.includes(LOCAL_IMAGE))) return;
    await progress
      .step(`Building the image ${LOCAL_IMAGE}`, async () => {
        await imageStoreOf(directory).import(Readable.from([buildImage()]));
      })
      .catch((error: Error) => {
        throw new Error(`failed to build the image: ${error.message}. Use sudo if root runs the node, or pass --image`);
      });
  };
  return { image: LOCAL_IMAGE, onlyOn: metadata.labels?.['kubernetes.io/hostname'], provide };
}
