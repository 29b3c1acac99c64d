/** Runs the `go` command, and reads the versions and sources of Go modules. */
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import { onPath } from '../../../server/dependencies/inspect-dependency.js';
import { root } from '../source-rules.js';

/** Large third-party programs share these libraries, and so the compiled ones in Go's build cache. */
export const SHARED_MODULE = readFileSync(path.join(root, 'test/harness/programs/go.mod'), 'utf8');
/** Its `k8s.io/kubernetes` is the version that Troupe implements. */
const KUBERNETES_MODULE = path.join(root, 'test/reference/oracle/kubernetes/kubelet/go.mod');

/** Go downloads this toolchain if it is not the installed one. */
export const SHARED_TOOLCHAIN = { GOTOOLCHAIN: 'go1.27.5' };

export const hasGo = (): boolean => onPath('go');

/** Returns the output. */
export async function runGo(cwd: string, args: readonly string[], variables: NodeJS.ProcessEnv = {}): Promise<string> {
  if (!hasGo()) throw new Error('Go is not installed: add `go` to the PATH');
  const env = { ...process.env, CGO_ENABLED: '0', ...variables };
  return (await promisify(execFile)('go', args, { cwd, env, maxBuffer: 2 ** 24 })).stdout;
}

/** `module` is `PATH@VERSION`, or a path that go.mod in this directory requires. */
export function goModuleVersion(module: string): string {
  const line = SHARED_MODULE.split('\n').find((one) => one.startsWith(`\t${module} v`));
  const version = module.split('@')[1] ?? line?.split(' ')[1];
  if (version === undefined) throw new Error(`test/harness/programs/go.mod does not require ${module}`);
  return version;
}

export const goModulePath = (module: string): string => module.split('@')[0]!;

export const withVersion = (module: string): string => `${goModulePath(module)}@${goModuleVersion(module)}`;

/** Downloads a module, and returns its read-only directory. */
export const goModuleSource = async (module: string): Promise<string> =>
  JSON.parse(await runGo(root, ['mod', 'download', '-json', withVersion(module)], SHARED_TOOLCHAIN)).Dir;

/** Returns the flags of `go mod edit`. Kubernetes requires its own libraries, such as k8s.io/api, as v0.0.0. */
export async function kubernetesReplacements(except: readonly string[]): Promise<string[]> {
  const version = /k8s\.io\/kubernetes (\S+)/.exec(readFileSync(KUBERNETES_MODULE, 'utf8'))![1]!;
  const { GoMod } = JSON.parse(await runGo(root, ['list', '-m', '-json', `k8s.io/kubernetes@${version}`]));
  const { Require } = JSON.parse(await runGo(root, ['mod', 'edit', '-json', GoMod])) as {
    Require: readonly { Path: string; Version: string }[];
  };
  return Require.filter(({ Path }) => !except.includes(Path)).map(
    ({ Path, Version }) => `-replace=${Path}=${Path}@${Version === 'v0.0.0' ? version.replace('v1', 'v0') : Version}`,
  );
}
