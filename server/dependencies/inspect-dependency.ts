/** Finds the installed program of a dependency, and checks its version. */
import { statSync } from 'node:fs';
import path from 'node:path';
import { findExecutable, searchedDirectories } from '../../runtime/programs/find-executable.js';
import { runProgramSync } from '../../runtime/programs/run-program.js';
import { DEPENDENCIES, type Dependency, type DependencyName, etcdEnvironment } from './dependency-table.js';

/** `banner` is the line in which the program reported its version. */
export type DependencyState =
  | { readonly kind: 'usable'; readonly path: string; readonly version?: string; readonly banner?: string }
  | { readonly kind: 'missing' }
  | { readonly kind: 'unusable'; readonly path: string; readonly reason: string };

const PROBE_MS = 20_000;

/** The latest result for each file, and the state of the file that it applies to. */
const probed = new Map<string, { readonly stamp: string; readonly state: DependencyState }>();

export const onPath = (executable: string): boolean => findExecutable(executable) !== undefined;

/**
 * Returns the first usable program, so that an old one from the distribution does not hide a newer one. Runs each
 * program once, and again if its file changes.
 */
export function inspectDependency(
  name: DependencyName,
  directories: readonly string[] = searchedDirectories(),
  programs = DEPENDENCIES[name].programs,
): DependencyState {
  const dependency = DEPENDENCIES[name];
  let first: DependencyState | undefined;
  for (const file of programs.flatMap((program) => directories.map((one) => path.join(one, program)))) {
    const state = inspectFile(file, dependency);
    if (state.kind === 'usable') return state;
    if (state.kind === 'unusable') first ??= state;
  }
  return first ?? { kind: 'missing' };
}

/** The program to start. If none is usable, starting this one reports why. */
export function programPath(name: DependencyName): string {
  const state = inspectDependency(name);
  return state.kind === 'missing' ? DEPENDENCIES[name].programs[0]! : state.path;
}

/** The leading numbers of a program's or a package's version: 7.0.15 for `5:7.0.15-1~deb12u1`. */
export const parseVersion = (text: string): string | undefined => /\d+(\.\d+)+/.exec(text)?.[0];

export const isAtLeast = (version: string, min: string): boolean =>
  version.localeCompare(min, 'en', { numeric: true }) >= 0;

function inspectFile(file: string, dependency: Dependency): DependencyState {
  const stamp = stampOf(file);
  if (stamp === undefined) return { kind: 'missing' };
  if (!dependency.version) return { kind: 'usable', path: file };
  const known = probed.get(file);
  if (known?.stamp === stamp) return known.state;
  const { flag, min } = dependency.version;
  const env = { ...process.env, ...etcdEnvironment(), LC_ALL: 'C' };
  const { status, signal, stdout, stderr, error } = runProgramSync(file, [flag], {
    timeout: PROBE_MS,
    killSignal: 'SIGKILL',
    env,
  });
  // Not remembered, because the cause may be temporary or in another file.
  if (status !== 0) {
    const cause = error?.message ?? (stderr.trim().split('\n').at(-1) || `exited with ${signal ?? `code ${status}`}`);
    return { kind: 'unusable', path: file, reason: `${file} does not run (${cause})` };
  }
  const state = judge(file, stdout, min, dependency);
  probed.set(file, { stamp, state });
  return state;
}

/** A build that prints no version is accepted. */
function judge(file: string, output: string, min: string, { feature }: Dependency): DependencyState {
  const banner = output.split('\n').find((line) => parseVersion(line) !== undefined) ?? '';
  const version = parseVersion(banner);
  if (version === undefined) return { kind: 'usable', path: file };
  if (!isAtLeast(version, min)) return { kind: 'unusable', path: file, reason: `${file} is version ${version}` };
  if (feature && !feature.pattern.test(output))
    return { kind: 'unusable', path: file, reason: `${file} was built without ${feature.name}` };
  return { kind: 'usable', path: file, version, banner };
}

function stampOf(file: string): string | undefined {
  try {
    const found = statSync(file);
    return found.isFile() ? `${found.ino} ${found.size} ${found.ctimeMs}` : undefined;
  } catch {
    return undefined;
  }
}
