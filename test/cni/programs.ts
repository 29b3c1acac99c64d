/** Fetches the reference CNI plug-ins, and builds Flannel and images under the names that its manifest uses. */
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { BusyboxOptions } from '../../node-agent/containers/busybox-archive.js';
import { busyboxImage } from '../../node-agent/cri/import-images.js';
import type { Progress } from '../../server/process/progress.js';
import { machineSuite, unpackPackage } from '../../tools/debian-package.js';
import { cachedDirectory } from '../platforms/debian-root.js';

const FLANNEL = 'github.com/flannel-io/flannel@v0.28.11';
const PACKAGE = 'containernetworking-plugins';
const IPTABLES = '/usr/sbin/xtables-nft-multi';
const buildDirectory = path.resolve(import.meta.dirname, '..', '..', 'cni-programs');

/** Returns the directory of the plug-ins. */
export async function referencePlugins(progress: Progress): Promise<string> {
  const suite = machineSuite();
  if (suite === undefined) throw new Error('this check requires Debian');
  const directory = await cachedDirectory(`${suite}-${PACKAGE}`, (into) =>
    progress.step(`Fetching ${PACKAGE}`, () => unpackPackage(into, { name: PACKAGE, suite, withDependencies: false })),
  );
  return path.join(directory, 'usr/lib/cni');
}

const go = (cwd: string, ...args: readonly string[]): string =>
  execFileSync('go', args, { cwd, encoding: 'utf8', stdio: 'pipe', env: { ...process.env, CGO_ENABLED: '0' } });

/** Leaves out the UDP backend, which needs cgo, and that of Tencent's cloud, which is slow to compile. */
function buildFlanneld(source: string): Buffer {
  const [program, copy] = [path.join(buildDirectory, 'flanneld'), path.join(buildDirectory, 'flannel')];
  if (existsSync(program)) return readFileSync(program);
  rmSync(copy, { recursive: true, force: true });
  cpSync(source, copy, { recursive: true });
  const main = path.join(copy, 'main.go');
  writeFileSync(main, readFileSync(main, 'utf8').replaceAll(/^.*pkg\/backend\/(udp|tencentvpc)"\n/gm, ''));
  go(copy, 'build', '-ldflags', '-s -w', '-o', program, '.');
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

/** Stands in for Flannel's own CNI plug-in, a separate project that likewise calls `bridge` with flanneld's subnet. */
const DELEGATE = `#!/bin/sh
. /run/flannel/subnet.env
exec /opt/cni/bin/bridge << END
{"cniVersion": "1.0.0", "name": "cbr0", "type": "bridge", "mtu": $FLANNEL_MTU, "hairpinMode": true, "isDefaultGateway": true,
 "ipam": {"type": "host-local", "ranges": [[{"subnet": "\${FLANNEL_SUBNET%.*}.0/24"}]], "routes": [{"dst": "$FLANNEL_NETWORK"}]}}
END
`;

/** Returns Flannel's unchanged manifest, and image archives for it. Requires Go. */
export async function buildFlannel(): Promise<{ manifest: string; images: readonly Buffer[] }> {
  mkdirSync(buildDirectory, { recursive: true });
  const { Dir: source } = JSON.parse(go(buildDirectory, 'mod', 'download', '-json', FLANNEL)) as { Dir: string };
  const manifest = path.join(source, 'Documentation', 'kube-flannel.yml');
  const [plugin, daemon] = readFileSync(manifest, 'utf8').match(/(?<=image: )\S+/g)!;
  const files = {
    ...iptablesFiles(),
    '/opt/bin/flanneld': executable(buildFlanneld(source)),
    '/opt/bin/install-conf': executable('#!/bin/sh\nexec cp "$1" "$2"\n'),
  };
  const images = [
    busyboxImage(plugin, { files: { '/flannel': executable(DELEGATE) } }),
    busyboxImage(daemon!, { files }),
  ];
  return { manifest, images: await Promise.all(images) };
}
