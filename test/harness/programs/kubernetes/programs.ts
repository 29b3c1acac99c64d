/** Provides Kubernetes' own programs: from conda-forge if micromamba is installed, or else built from Go modules. */
import { execFile, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import type { Progress } from '../../../../server/process/progress.js';
import { machineSuite, unpackPackage } from '../../../../tools/debian-package.js';
import { root } from '../../source-rules.js';
import { cachedDirectory } from '../../platforms/debian-root.js';
import { reportSkip } from '../../../checks/runner/parts.js';
import { buildGoProgram } from '../build-go-program.js';
import { hasGo } from '../go-modules.js';

export interface KubernetesParts {
  /** The directories with etcd and Kubernetes' programs, in the format of PATH. */
  readonly path: string;
  readonly cniPlugins: string;
  readonly progress: Progress;
}

const SOURCES = ['conda-forge', 'go', 'none'] as const;
type Source = (typeof SOURCES)[number];

const CONDA_VERSION = '1.34.3';
const MODULE = 'test/harness/programs/kubernetes';
const COMMANDS = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler', 'kubelet', 'kube-proxy'];

const runs = (program: string, word: string): boolean => spawnSync(program, [word]).status === 0;

const quickestSource = (): Source => (runs('micromamba', '--version') ? 'conda-forge' : hasGo() ? 'go' : 'none');

/** Parses the value of `--kubernetes`. */
export function parseSource(text: string | undefined): Source | undefined {
  const source = SOURCES.find((one) => one === text);
  if (text !== undefined && !source) throw new Error(`--kubernetes must be one of ${SOURCES.join(', ')}`);
  return source;
}

async function installFromConda(progress: Progress): Promise<string> {
  const packages = [`kubernetes-server=${CONDA_VERSION}`, `kubernetes-node=${CONDA_VERSION}`];
  const directory = await cachedDirectory(`kubernetes-${CONDA_VERSION}`, async (into) => {
    const args = ['create', '-y', '-q', '-p', path.join(into, 'env'), '-c', 'conda-forge', ...packages];
    await progress.step(`Installing Kubernetes ${CONDA_VERSION} from conda-forge`, () =>
      promisify(execFile)('micromamba', args),
    );
  });
  return path.join(directory, 'env', 'bin');
}

export async function buildWithGo(progress: Progress, commands: readonly string[] = COMMANDS): Promise<string> {
  const [, version, minor] = /kubernetes (v1\.(\d+)\.\d+)/.exec(
    readFileSync(path.join(root, MODULE, 'go.mod'), 'utf8'),
  )!;
  const variables = {
    'k8s.io/component-base/version.gitVersion': version!,
    'k8s.io/component-base/version.gitMajor': '1',
    'k8s.io/component-base/version.gitMinor': minor!,
  };
  progress.print(`Building Kubernetes ${version} with Go. The first time takes up to half an hour on two cores.`);
  for (const name of commands)
    await buildGoProgram(
      { name: `kubernetes/${name}`, from: MODULE, main: `k8s.io/kubernetes/cmd/${name}`, variables },
      progress,
    );
  return path.join(root, 'build', 'kubernetes');
}

export const buildKubeProxy = (): Promise<string> =>
  buildGoProgram({
    name: 'kube-proxy',
    from: 'test/reference/oracle/kubernetes/go',
    main: 'k8s.io/kubernetes/cmd/kube-proxy',
  });

const unpack = (name: string, suite: string, progress: Progress): Promise<string> =>
  cachedDirectory(`${suite}-${name}`, (into) =>
    progress.step(`Fetching ${name} from Debian ${suite}`, () =>
      unpackPackage(into, { name, suite, withDependencies: false }),
    ),
  );

/** Older versions of etcd, such as conda-forge's, cannot keep kube-apiserver's watch cache current. */
export const withEtcd = async (programs: string, progress: Progress): Promise<string> =>
  `${await unpack('etcd-server', 'trixie', progress)}/usr/bin:${programs}`;

/** Returns a PATH with kube-apiserver and etcd, or undefined if they cannot be had. */
export async function findApiServer(progress: Progress): Promise<string | undefined> {
  const source = quickestSource();
  if (source === 'none' || machineSuite() === undefined) return undefined;
  const programs = await (source === 'go' ? buildWithGo(progress, ['kube-apiserver']) : installFromConda(progress));
  return withEtcd(programs, progress);
}

/** Returns undefined, and prints why, if the programs cannot be had. Without `wanted`, it takes the quickest source. */
export async function findKubernetes(
  wanted: Source | undefined,
  progress: Progress,
): Promise<KubernetesParts | undefined> {
  const suite = machineSuite();
  const source = wanted ?? quickestSource();
  if (source === 'none' || suite === undefined) {
    const noSource = wanted ? '--kubernetes is none' : 'neither micromamba nor Go is installed';
    const reason = source === 'none' ? noSource : "its etcd, its CNI plugins and Troupe's image need Debian's packages";
    reportSkip('the member that runs Kubernetes, which a Troupe cluster replaces', reason);
    return undefined;
  }
  const programs = await (source === 'go' ? buildWithGo : installFromConda)(progress);
  const plugins = await unpack('containernetworking-plugins', suite, progress);
  return { path: await withEtcd(programs, progress), cniPlugins: `${plugins}/usr/lib/cni`, progress };
}
