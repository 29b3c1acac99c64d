/** Stand-ins for the images that the specs use. `e2e.test --list-images` prints their names. */
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { pauseElf } from '../../../../node-agent/containers/pause-elf.js';
import type { Progress } from '../../../../server/process/progress.js';
import { unpackPackage } from '../../../../tools/debian-package.js';
import { buildGoProgram } from '../../../harness/programs/build-go-program.js';
import { goModuleSource } from '../../../harness/programs/go-modules.js';
import { root } from '../../../harness/source-rules.js';
import type { StandInImage } from '../../../harness/lab/stand-in-images.js';
import { cachedDirectory, type DebianRoot, debianRoot } from '../../../harness/platforms/debian-root.js';
import { AGNHOST, KUBERNETES, SAMPLE_API_SERVER } from './programs.js';

/** The specs take every image from here. Docker needs no TLS for a registry on loopback. */
export const REGISTRY = '127.0.0.1:5000';

const named = (...names: readonly string[]): string[] => names.map((name) => `${REGISTRY}/${name}`);

const [AGNHOST_IMAGE, KITTEN_IMAGE] = ['agnhost:2.66.1', 'kitten:1.8'];
/** Some specs use these with the pull policy Always. */
export const PULLED_IMAGES = named(AGNHOST_IMAGE, KITTEN_IMAGE);

const PACKAGES =
  'bind9-dnsutils busybox conntrack curl dnsmasq-base iperf iproute2 mount netcat-openbsd nginx procps socat';
const base: DebianRoot = { suite: 'bookworm', packages: PACKAGES.split(' '), configure: true };

/** Serves the `hosts` entries of a Corefile, which is all that the specs need from CoreDNS. */
const COREDNS = `#!/bin/sh
grep '^[[:space:]]*[0-9]' "$2" > /tmp/hosts
exec dnsmasq --no-daemon --no-resolv --no-hosts --addn-hosts=/tmp/hosts
`;
/**
 * Conformance specs expect the error messages of BusyBox's shell, and variables with names such as `data-1`. Debian's
 * build of that shell drops such variables, so this script runs Bash if there is one.
 */
const BUSYBOX_OR_BASH = `#!/bin/bash
while IFS= read -r -d '' entry; do
  [[ $entry =~ ^[A-Za-z_][A-Za-z0-9_]*= ]] || exec -a "$0" /bin/bash "$@"
done < /proc/self/environ
exec -a "$0" /bin/busybox "$@"
`;
const USERS = `root:x:0:0::/root:/bin/sh
nobody:x:65534:65534::/:/bin/false
user-defined-in-image:x:1000:1000::/:/bin/sh
`;
const GROUPS = `root:x:0:
nogroup:x:65534:
user-defined-in-image:x:1000:
group-defined-in-image:x:50000:user-defined-in-image
`;

async function fromTrixie(name: string, program: string): Promise<string> {
  const directory = await cachedDirectory(`trixie-${name}`, (into) =>
    unpackPackage(into, { name, suite: 'trixie', withDependencies: false }),
  );
  return path.join(directory, 'usr', 'bin', program);
}

/** `specs` are the titles of those that will run. */
export async function describeImages(specs: readonly string[], progress: Progress): Promise<StandInImage[]> {
  const sources = path.join(await goModuleSource(KUBERNETES), 'test', 'images');
  const agnhost = await buildGoProgram(AGNHOST, progress);
  const pause = await cachedDirectory('pause', async (into) =>
    writeFileSync(path.join(into, 'pause'), pauseElf(process.arch === 'arm64' ? 'aarch64' : 'x86_64'), { mode: 0o755 }),
  );
  const busybox = await fromTrixie('busybox-static', 'busybox'); // Bookworm's crashes on `wget -T`.
  const bash = await fromTrixie('bash-static', 'bash-static');
  const isConformance = specs.some((spec) => spec.includes('[Conformance]'));
  const shell = isConformance ? { text: BUSYBOX_OR_BASH } : { link: 'bash' };
  const pet = (name: string): StandInImage => ({
    names: named(name),
    files: {
      agnhost,
      'data.json': path.join(sources, name.split(':')[0]!, 'html', 'data.json'),
      'etc/os-release': { text: 'NAME="A stand-in for Alpine Linux"\n' },
    },
    config: { Entrypoint: ['/agnhost'], Cmd: ['test-webserver'] },
  });
  return [
    {
      names: [...named(AGNHOST_IMAGE, 'agnhost:2.55'), `registry.k8s.io/e2e-test-images/${AGNHOST_IMAGE}`],
      base,
      files: {
        agnhost,
        'agnhost-2': { link: 'agnhost' },
        'usr/bin/busybox': busybox,
        coredns: { text: COREDNS },
        'localhost.crt': path.join(sources, 'agnhost', 'porter', 'localhost.crt'),
        'localhost.key': path.join(sources, 'agnhost', 'porter', 'localhost.key'),
        'etc/passwd': { text: USERS },
        'etc/group': { text: GROUPS },
      },
      // The published image has Alpine's BusyBox.
      adjust:
        'mkdir -p uploads usr/bin; for name in netstat ping wget; do ln -s busybox usr/bin/$name; done; ln -s bash usr/bin/sh',
      config: { Entrypoint: ['/agnhost'], Cmd: ['pause'] },
    },
    {
      names: named('pause:3.10.2'),
      files: { pause: path.join(pause, 'pause') },
      config: { Entrypoint: ['/pause'], User: '65535:65535' },
    },
    {
      names: named('busybox:1.37.0-2'),
      files: { 'bin/busybox': busybox, 'bin/bash': bash, 'bin/sh': shell },
      config: { Cmd: ['sh'] },
    },
    { names: named('nonroot:1.5'), config: { Cmd: ['sh'], User: '1234' } },
    { names: named('glibc-dns-testing:2.1.1', 'distroless-iptables:v0.9.10'), base },
    { names: named('nginx:1.27.0-2', 'nginx:1.28.0-2'), base, config: { Cmd: ['nginx', '-g', 'daemon off;'] } },
    {
      names: named('nonewprivs:1.4'),
      base,
      files: { id: path.join(await debianRoot(base, progress), 'usr', 'bin', 'id') },
      adjust: 'chmod u+s id',
      config: { Cmd: ['sh', '-c', 'echo "Effective uid: $(/id -u)"'] },
    },
    {
      names: named('regression-issue-74839:1.5'),
      base,
      files: {
        server: { text: readFileSync(path.join(root, 'test/checks/api/kubernetes-specs/stray-segment.pl'), 'utf8') },
      },
      config: { Entrypoint: ['/server'] },
    },
    pet('nautilus:1.8'),
    pet(KITTEN_IMAGE),
    ...(specs.some((spec) => spec.includes('Sample API Server')) ? await describeAggregatorImages(progress) : []),
  ];
}

async function describeAggregatorImages(progress: Progress): Promise<StandInImage[]> {
  return [
    {
      names: named('etcd:3.7.0-0'),
      base: { suite: 'trixie', packages: ['etcd-server'] },
      files: { 'usr/local/bin/etcd': { link: '/usr/bin/etcd' } },
    },
    {
      names: named('sample-apiserver:1.29.2'),
      files: { 'sample-apiserver': await buildGoProgram(SAMPLE_API_SERVER, progress) },
      config: { Entrypoint: ['/sample-apiserver'] },
    },
  ];
}
