/** Programs and manifests that no Go module provides. */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import type { Progress } from '../../../../server/process/progress.js';
import { findHelms } from '../../../harness/programs/helm.js';
import { root } from '../../../harness/source-rules.js';
import { cachedDirectory, type DebianRoot } from '../../../harness/platforms/debian-root.js';
import { type Manifest, renderManifests } from '../../../harness/addons/manifests.js';
import { NotObtainable } from './scenario.js';

/** One base for all images that need a C library, so that each node unpacks it once. */
export const DEBIAN: DebianRoot = { suite: 'trixie', packages: ['git', 'redis-server', 'tini', 'busybox'] };

/** Returns an executable of a release such as `vault=2.0.1`. */
export async function condaProgram(program: string, release: string, progress: Progress): Promise<string> {
  const directory = await cachedDirectory(`conda-${release.replace('=', '-')}`, async (into) => {
    const args = ['create', '-qy', '--no-deps', '-p', path.join(into, 'prefix'), '-c', 'conda-forge', release];
    await progress.step(`Fetching ${release} from conda-forge`, () => promisify(execFile)('micromamba', args));
  });
  return path.join(directory, 'prefix', 'bin', program);
}

/** Returns the path of a file that the user downloads with `command`. */
export function providedFile(name: string, command: string): string {
  const file = path.join(root, 'build', 'addon-manifests', name);
  if (!existsSync(file)) throw new NotObtainable(`${file} is missing. In that directory, run: ${command}`);
  return file;
}

export const providedChart = (name: string, version: string, repository: string): string =>
  providedFile(`${name}-${version}.tgz`, `helm pull ${name} --version ${version} --repo ${repository}`);

/** The release has the name of its namespace. Each value is an argument of `--set`. */
export function renderChart(namespace: string, chart: string, values: readonly string[]): Promise<Manifest[]> {
  const flags = ['--include-crds', '--skip-tests', ...values.map((value) => `--set=${value}`)];
  return renderManifests(findHelms()[0]!.binary, 'template', namespace, chart, '-n', namespace, ...flags);
}
