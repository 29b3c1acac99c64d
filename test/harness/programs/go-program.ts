/** Builds third-party programs from Go modules. */
import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { root } from '../source-rules.js';

/** Its `k8s.io/kubernetes` is the version that Troupe implements. */
const KUBERNETES_MODULE = path.join(root, 'test/reference/oracle/kubernetes/kubelet/go.mod');

export interface GoBuild {
  readonly flags?: readonly string[];
  /**
   * Uses Kubernetes' own version of every library that Kubernetes has, except for the listed ones. Programs then share
   * the compiled libraries in Go's build cache, which saves several minutes each.
   */
  readonly kubernetesLibraries?: { readonly except: readonly string[] };
}

function go(cwd: string, ...args: readonly string[]): string {
  const env = { ...process.env, CGO_ENABLED: '0' };
  return execFileSync('go', args, { cwd, env, encoding: 'utf8', stdio: ['ignore', 'pipe', 'inherit'] });
}

/** Downloads `PATH@VERSION`, and returns its read-only directory. */
export const goModuleDirectory = (module: string): string =>
  (JSON.parse(go(root, 'mod', 'download', '-json', module)) as { Dir: string }).Dir;

/** Returns the flags of `go mod edit`. Kubernetes requires its own libraries, such as k8s.io/api, as v0.0.0. */
function kubernetesReplacements(except: readonly string[]): string[] {
  const version = /k8s\.io\/kubernetes (\S+)/.exec(readFileSync(KUBERNETES_MODULE, 'utf8'))![1]!;
  const { GoMod } = JSON.parse(go(root, 'list', '-m', '-json', `k8s.io/kubernetes@${version}`)) as { GoMod: string };
  const { Require } = JSON.parse(go(root, 'mod', 'edit', '-json', GoMod)) as {
    Require: readonly { Path: string; Version: string }[];
  };
  return Require.filter(({ Path }) => !except.includes(Path)).map(
    ({ Path, Version }) => `-replace=${Path}=${Path}@${Version === 'v0.0.0' ? version.replace('v1', 'v0') : Version}`,
  );
}

/**
 * Returns undefined without Go. `directory` is the module, whose go.sum is not committed. The first build takes minutes.
 */
export function goProgram(name: string, directory: string, source = '.', build: GoBuild = {}): string | undefined {
  try {
    execFileSync('go', ['version']);
  } catch {
    return undefined;
  }
  const { flags = [], kubernetesLibraries } = build;
  const program = path.join(root, 'build', name);
  const module = `${program}.mod`;
  mkdirSync(path.dirname(program), { recursive: true });
  const cwd = path.resolve(root, directory);
  copyFileSync(path.join(cwd, 'go.mod'), module);
  if (kubernetesLibraries) go(cwd, 'mod', 'edit', ...kubernetesReplacements(kubernetesLibraries.except), module);
  go(cwd, 'build', '-mod=mod', `-modfile=${module}`, ...flags, '-o', program, source);
  return program;
}
