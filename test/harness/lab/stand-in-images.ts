/** Images that have the names and programs of published ones, for labs, which cannot reach a registry. */
import { execFile, spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { createReadStream, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { Readable } from 'node:stream';
import { promisify } from 'node:util';
import Docker from 'dockerode';
import type { Progress } from '../../../server/process/progress.js';
import type { LabMachine, LabRuntime } from '../../../tools/lab/lab-machine.js';
import { cachedDirectory, type DebianRoot, debianRoot } from '../platforms/debian-root.js';

const run = promisify(execFile);

/** A string is a file or directory of this machine, whose content must never change. A text becomes executable. */
export type ImageFile = string | { readonly text: string } | { readonly link: string };

export interface StandInImage {
  /** Each has a tag. */
  readonly names: readonly string[];
  /** The first layer. The default is BusyBox. */
  readonly base?: DebianRoot;
  /** By their paths in the image. Below Debian, write /usr/bin instead of /bin. */
  readonly files?: Readonly<Record<string, ImageFile>>;
  /** A shell script that runs on this machine in the directory of those files, to set owners and modes. */
  readonly adjust?: string;
  /** The `config` of an OCI image: `Entrypoint`, `Cmd`, `User`, `Env`, `WorkingDir`. */
  readonly config?: object;
}

const BUSYBOX = `
  mkdir -p bin etc root usr/bin && mkdir -m 1777 tmp && cp "$(command -v busybox)" bin
  for name in $(busybox --list); do [ -e "bin/$name" ] || ln -s busybox "bin/$name"; done
  ln -s /bin/busybox usr/bin/env
  printf 'root:x:0:0::/root:/bin/sh\\nnobody:x:65534:65534::/tmp:/bin/false\\n' > etc/passwd
  printf 'root:x:0:\\nnogroup:x:65534:\\n' > etc/group`;
const PATH = 'PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

const sha256 = (text: string): string => createHash('sha256').update(text).digest('hex');

/** Returns a directory with `layer.tar` and its `digest`. `fill` gets an empty directory, and returns the one to pack. */
function cachedLayer(key: unknown, fill: (empty: string) => Promise<string>): Promise<string> {
  return cachedDirectory(`layer-${sha256(JSON.stringify(key)).slice(0, 12)}`, async (into) => {
    const [empty, archive] = [path.join(into, 'root'), path.join(into, 'layer.tar')];
    mkdirSync(empty);
    const unused = ['doc', 'man', 'locale'].map((name) => `--exclude=./usr/share/${name}`);
    await run('tar', ['-cf', archive, '--numeric-owner', ...unused, '-C', await fill(empty), '.']);
    rmSync(empty, { recursive: true });
    const hash = createHash('sha256');
    for await (const chunk of createReadStream(archive)) hash.update(chunk);
    writeFileSync(path.join(into, 'digest'), hash.digest('hex'));
  });
}

function layerOfFiles(files: Readonly<Record<string, ImageFile>>, script: string): Promise<string> {
  return cachedLayer([files, script], async (root) => {
    for (const [name, file] of Object.entries(files)) {
      const target = path.join(root, name);
      mkdirSync(path.dirname(target), { recursive: true });
      if (typeof file === 'string') await run('cp', ['-RHT', file, target]);
      else if ('link' in file) symlinkSync(file.link, target);
      else writeFileSync(target, file.text, { mode: 0o755 });
    }
    await run('sh', ['-ec', script], { cwd: root });
    return root;
  });
}

/** Fills a directory in the format of `docker save`, with links to the layers. */
async function writeArchive(directory: string, images: readonly StandInImage[], progress: Progress): Promise<void> {
  const manifest = [];
  const layerFiles = new Map<string, string>();
  for (const { names, base, files, adjust, config } of images) {
    const layers = [await (base ? cachedLayer(base, () => debianRoot(base, progress)) : layerOfFiles({}, BUSYBOX))];
    if (files || adjust) layers.push(await layerOfFiles(files ?? {}, adjust ?? ''));
    const digests = layers.map((layer) => readFileSync(path.join(layer, 'digest'), 'utf8'));
    for (const [index, digest] of digests.entries()) layerFiles.set(digest, path.join(layers[index]!, 'layer.tar'));
    const text = JSON.stringify({
      architecture: process.arch === 'x64' ? 'amd64' : process.arch,
      os: 'linux',
      config: { Env: [PATH], ...config },
      rootfs: { type: 'layers', diff_ids: digests.map((digest) => `sha256:${digest}`) },
    });
    writeFileSync(path.join(directory, `${sha256(text)}.json`), text);
    manifest.push({ Config: `${sha256(text)}.json`, RepoTags: names, Layers: digests.map((one) => `${one}.tar`) });
  }
  for (const [digest, file] of layerFiles) symlinkSync(file, path.join(directory, `${digest}.tar`));
  writeFileSync(path.join(directory, 'manifest.json'), JSON.stringify(manifest));
}

async function loadIntoDocker(docker: Docker, archive: Readable): Promise<void> {
  let output = '';
  for await (const chunk of await docker.loadImage(archive, { quiet: true })) output += chunk;
  if (output.includes('"error"')) throw new Error(`failed to load images: ${output}`);
}

type LoadArchive = (archive: Readable) => Promise<void>;

/** With containerd, the machines' nodes must be running. */
export function loadStandInImages(
  images: readonly StandInImage[],
  machines: readonly LabMachine[],
  runtime: LabRuntime,
  progress: Progress,
): Promise<void> {
  const loaderOf =
    (machine: LabMachine): LoadArchive =>
    (archive) =>
      runtime === 'docker' ? loadIntoDocker(new Docker(machine.docker), archive) : machine.importImages(archive);
  return loadWithEach(images, machines.map(loaderOf), progress);
}

export const loadStandInImagesInto = (
  docker: Docker,
  images: readonly StandInImage[],
  progress: Progress,
): Promise<void> => loadWithEach(images, [(archive) => loadIntoDocker(docker, archive)], progress);

async function loadWithEach(
  images: readonly StandInImage[],
  loaders: readonly LoadArchive[],
  progress: Progress,
): Promise<void> {
  const directory = mkdtempSync(path.join(tmpdir(), 'troupe-images-'));
  try {
    await writeArchive(directory, images, progress);
    const load = (loader: LoadArchive): Promise<void> => {
      const tar = spawn('sh', ['-c', 'exec tar -ch -b 512 *'], {
        cwd: directory,
        stdio: ['ignore', 'pipe', 'inherit'],
      });
      return loader(tar.stdout).finally(() => tar.kill());
    };
    await Promise.all(loaders.map(load));
  } finally {
    rmSync(directory, { recursive: true });
  }
}
