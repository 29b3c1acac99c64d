/** Provides Kubernetes' own programs: from conda-forge if micromamba is installed, or else built from Go modules. */
import { execFile, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import type { Progress } from '../../../server/process/progress.js';
import { machineSuite, unpackPackage } from '../../../tools/debian-package.js';
import { goProgram } from '../../harness/go-program.js';
import { root } from '../../harness/source-rules.js';
import { cachedDirectory } from '../../platforms/debian-root.js';
import type { KubernetesParts } from './kubernetes-cluster.js';

const SOURCES = ['conda-forge', 'go', 'none'] as const;
type Source = (typeof SOURCES)[number];

const CONDA_VERSION = '1.34.3';
const MODULE = 'test/federation-lab/kubernetes';
const COMMANDS = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler', 'kubelet', 'kube-proxy'];

const runs = (program: string, word: string): boolean => spawnSync(program, [word]).status === 0;

/** Parses the value of `--kubernetes`. */
export function parseSource(text: string | undefined): Source | undefined {
  const source = SOURCES.find((one) => one === text);
  if (text !== undefined && !source) throw new Error(`--kubernetes must be one of ${SOURCES.join(', ')}`);
  return source;
}

async function installFromConda(progress: Progress): Promise<string> {
  const packages = [`kubernetes-server=${CONDA_VERSION}`, `kubernetes-node=${CONDA_VERSION}`, 'etcd'];
  const directory = await cachedDirectory(`kubernetes-${CONDA_VERSION}`, async (into) => {
    const args = ['create', '-y', '-q', '-p', path.join(into, 'env'), '-c', 'conda-forge', ...packages];
    await progress.step(`Installing Kubernetes ${CONDA_VERSION} from conda-forge`, () =>
      promisify(execFile)('micromamba', args),
    );
  });
  return path.join(directory, 'env', 'bin');
}

async function buildWithGo(progress: Progress): Promise<string> {
  const [, version, minor] = /kubernetes (v1\.(\d+)\.\d+)/.exec(
    readFileSync(path.join(root, MODULE, 'go.mod'), 'utf8'),
  )!;
  const stamps = Object.entries({ gitVersion: version, gitMajor: '1', gitMinor: minor }).map(
    ([name, value]) => `-X k8s.io/component-base/version.${name}=${value}`,
  );
  const flags = ['-buildvcs=false', `-ldflags=-s -w ${stamps.join(' ')}`];
  const sources = [
    ['etcd', 'go.etcd.io/etcd/server/v3'],
    ...COMMANDS.map((name) => [name, `k8s.io/kubernetes/cmd/${name}`]),
  ];
  progress.print(`Building Kubernetes ${version} with Go. The first time takes about half an hour on two cores.`);
  for (const [name, source] of sources)
    await progress.step(`Building ${name}`, async () => {
      if (!goProgram(`kubernetes/${name}`, MODULE, source, flags)) throw new Error('go is not on the PATH');
    });
  return path.join(root, 'build', 'kubernetes');
}

/** Returns undefined, and prints why, if the programs cannot be had. Without `wanted`, it takes the quickest source. */
export async function findKubernetes(
  wanted: Source | undefined,
  progress: Progress,
): Promise<KubernetesParts | undefined> {
  const suite = machineSuite();
  const source = wanted ?? (runs('micromamba', '--version') ? 'conda-forge' : runs('go', 'version') ? 'go' : 'none');
  if (source === 'none' || suite === undefined) {
    const noSource = wanted ? '--kubernetes is none' : 'neither micromamba nor Go is installed';
    const reason = source === 'none' ? noSource : "its CNI plugins and Troupe's image need Debian's packages";
    progress.print(`Skipping the member that runs Kubernetes, because ${reason}. A Troupe cluster takes its place.`);
    return undefined;
  }
  const programs = await (source === 'go' ? buildWithGo : installFromConda)(progress);
  const name = 'containernetworking-plugins';
  const plugins = await cachedDirectory(`${suite}-${name}`, (into) =>
    progress.step(`Fetching ${name}`, () => unpackPackage(into, { name, suite, withDependencies: false })),
  );
  return { programs, cniPlugins: path.join(plugins, 'usr/lib/cni'), progress };
}
