/** Runs the real `docker compose config`, as the oracle. */
import { spawnSync } from 'node:child_process';
import { findExecutable } from '../../../runtime/programs/find-executable.js';
import type { LoadOptions } from '../../../compose/project.js';

/** The project with a literal `$` unescaped, or the reason for which it was rejected. */
export type Answer = { readonly project: unknown } | { readonly error: string };

/** Debian and conda-forge install `docker-compose`, and Docker's own packages a plugin. Undefined if neither works. */
export function findCompose(): readonly [string, ...string[]] | undefined {
  const [standalone, docker] = [findExecutable('docker-compose'), findExecutable('docker')];
  if (standalone) return [standalone];
  return docker && spawnSync(docker, ['compose', 'version']).status === 0 ? [docker, 'compose'] : undefined;
}

export function askCompose(
  [program, ...prefix]: readonly [string, ...string[]],
  options: LoadOptions,
  input?: string,
): Answer {
  const { files = [], envFiles = [], profiles = [], name, projectDirectory } = options;
  const flags = [
    ...files.flatMap((file) => ['--file', file]),
    ...envFiles.flatMap((file) => ['--env-file', file]),
    ...profiles.flatMap((profile) => ['--profile', profile]),
    ...(name ? ['--project-name', name] : []),
    ...(projectDirectory ? ['--project-directory', projectDirectory] : []),
  ];
  const { status, stdout, stderr, error } = spawnSync(program, [...prefix, ...flags, 'config', '--format', 'json'], {
    cwd: options.workingDirectory,
    env: options.environment,
    input,
    encoding: 'utf8',
    maxBuffer: 64 * 1024 * 1024,
    timeout: 120_000,
  });
  if (error) throw error;
  if (status === 0) return { project: JSON.parse(stdout.replaceAll('$$', '$'), withBlockIoKeys) };
  const lines = stderr.split('\n').filter((line) => line !== '' && !line.includes('level=warning'));
  return { error: lines.join(' ').slice(0, 300) };
}

/** Compose capitalizes the keys of devices in `blkio_config`, unlike the specification. */
const withBlockIoKeys = (key: string, value: unknown): unknown =>
  key === 'blkio_config'
    ? JSON.parse(JSON.stringify(value).replace(/"(Path|Rate|Weight)":/g, (name) => name.toLowerCase()))
    : value;
