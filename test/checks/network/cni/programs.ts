/** Fetches the reference CNI plug-ins, and builds Flannel and images under the names that its manifest uses. */
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, globSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { BusyboxOptions } from '../../../../node-agent/containers/busybox-archive.js';
import { busyboxImage } from '../../../../node-agent/cri/import-images.js';
import type { Progress } from '../../../../server/process/progress.js';
import { machineSuite, unpackPackage } from '../../../../tools/debian-package.js';
import { buildGoProgram } from '../../../harness/programs/build-go-program.js';
import { cachedDirectory } from '../../../harness/platforms/debian-root.js';
import { goModuleSource } from '../../../harness/programs/go-modules.js';

const FLANNEL = 'github.com/flannel-io/flannel@v0.28.11';
const PACKAGE = 'containernetworking-plugins';
/** The last release of Debian whose package includes the plug-in `flannel`. It has version 0.4.0 of the specification. */
const SUITE_WITH_FLANNEL = 'bullseye';
const IPTABLES = '/usr/sbin/xtables-nft-multi';
const buildDirectory = path.resolve(import.meta.dirname, '../../../..', 'cni-programs');

/** Returns the directory of the plug-ins. */
export async function referencePlugins(progress: Progress, suite = machineSuite()): Promise<string> {
  if (suite === undefined) throw new Error('this check requires Debian');
  const directory = await cachedDirectory(`${suite}-${PACKAGE}`, (into) =>
    progress.step(`Fetching ${PACKAGE} from Debian ${suite}`, () =>
      unpackPackage(into, { name: PACKAGE, suite, withDependencies: false }),
    ),
  );
  return path.join(directory, 'usr/lib/cni');
}

/** Leaves out the UDP backend, which needs cgo, and that of Tencent's cloud, which is slow to compile. */
async function buildProgram(source: string, name: string, directory: string): Promise<Buffer> {
  const [program, copy] = [path.join(buildDirectory, name), path.join(buildDirectory, 'flannel')];
  if (existsSync(program)) return readFileSync(program);
  rmSync(copy, { recursive: true, force: true });
  cpSync(source, copy, { recursive: true });
  const main = path.join(copy, 'main.go');
  writeFileSync(main, readFileSync(main, 'utf8').replaceAll(/^.*pkg\/backend\/(udp|tencentvpc)"\n/gm, ''));
  await buildGoProgram({
    name: `cni-programs/${name}`,
    from: copy,
    main: directory,
    kubernetesLibraries: { except: [] },
  });
  return readFileSync(program);
}

const executable = (content: string | Buffer) => ({ content, executable: true });

/** The machine's iptables, with its extensions and libraries. */
function iptablesFiles(): BusyboxOptions['files'] {
  const libraries = execFileSync('ldd', [IPTABLES], { encoding: 'utf8' }).match(/\/\S+/g) ?? [];
  const files = [IPTABLES, ...libraries, ...globSync('/usr/lib/*/xtables/*.so'), ...globSync('/lib/*/libm.so.6')];
  const names = ['iptables', 'ip6tables'].flatMap((name) => [name, `${name}-restore`, `${name}-save`]);
  return Object.fromEntries([
    ...files.map((file) => [file, executable(readFileSync(file))]),
    ...names.map((name) => [`/usr/sbin/${name}`, executable(`#!/bin/sh\nexec ${IPTABLES} ${name} "$@"\n`)]),
  ]);
}

/** Returns Flannel's manifest, in which only `cniVersion` is lowered, and image archives for it. Requires Go. */
export async function buildFlannel(progress: Progress): Promise<{ manifest: string; images: readonly Buffer[] }> {
  const plugin = readFileSync(path.join(await referencePlugins(progress, SUITE_WITH_FLANNEL), 'flannel'));
  progress.print('Building Flannel');
  const source = await goModuleSource(FLANNEL);
  const manifest = readFileSync(path.join(source, 'Documentation', 'kube-flannel.yml'), 'utf8');
  const [pluginImage, daemonImage] = manifest.match(/(?<=image: )\S+/g)!;
  const files = {
    ...iptablesFiles(),
    '/opt/bin/flanneld': executable(await buildProgram(source, 'flanneld', '.')),
    '/opt/bin/install-conf': executable(await buildProgram(source, 'install-conf', './cmd/install_conf')),
  };
  const images = [
    busyboxImage(pluginImage, { files: { '/flannel': executable(plugin) } }),
    busyboxImage(daemonImage!, { files }),
  ];
  return {
    manifest: manifest.replace('"cniVersion": "1.0.0"', '"cniVersion": "0.3.1"'),
    images: await Promise.all(images),
  };
}
