/** Chooses the Redis, NATS and etcd programs of this machine. */
import { existsSync, realpathSync, statSync } from 'node:fs';
import path from 'node:path';
import { findExecutable } from '../../runtime/programs/find-executable.js';
import { runProgramSync } from '../../runtime/programs/run-program.js';
import { type Fleet, hasFailoverManagers, localControlPlaneNode } from '../../schemas/fleet/machines.js';
import { inspectDependency, programPath } from '../../server/dependencies/inspect-dependency.js';
import { readInstallManifest } from './install-manifest.js';

export const SERVER_NAMES = ['redis', 'nats', 'etcd'] as const;
export type ServerName = (typeof SERVER_NAMES)[number];

/** The PATH of a systemd unit. */
const STANDARD_DIRECTORY = /^(\/usr(\/local)?)?\/s?bin$/;
const HELP_MS = 20_000;

/**
 * The programs that a later search could miss, for the install manifest: those outside the unit's PATH, and Valkey,
 * whose data a Redis that is installed later may be unable to read.
 */
export function programsToRecord(names: readonly ServerName[]): Partial<Record<ServerName, string>> {
  const isWorthRecording = (file: string) =>
    path.isAbsolute(file) && (!STANDARD_DIRECTORY.test(path.dirname(file)) || path.basename(file) === 'valkey-server');
  return Object.fromEntries(
    names.map((name) => [name, programPath(name)]).filter(([, file]) => isWorthRecording(file!)),
  );
}

/** `directory` contains the install manifest. */
export function serverProgram(directory: string, name: ServerName): string {
  const recorded = readInstallManifest(directory)?.programs?.[name];
  return recorded !== undefined && existsSync(recorded) ? recorded : programPath(name);
}

/** The servers that this machine runs and has no recorded program for. */
export function searchedServers(directory: string, fleet: Fleet): readonly ServerName[] {
  if (!localControlPlaneNode(fleet)) return [];
  const recorded = readInstallManifest(directory)?.programs ?? {};
  const running = SERVER_NAMES.filter((name) => name !== 'etcd' || hasFailoverManagers(fleet));
  return running.filter((name) => !existsSync(recorded[name] ?? ''));
}

/** The tool that belongs to a Redis or Valkey server: valkey-cli for valkey-server. */
export function redisTool(server: string, tool: 'cli' | 'check-rdb'): string {
  const name = path.basename(server).replace(/server$/, tool);
  const beside = path.join(path.dirname(server), name);
  return path.isAbsolute(beside) && existsSync(beside) ? beside : (findExecutable(name) ?? name);
}

/** Checks an installed server for what a hand-made installation often lacks. One line each, including the fix. */
export function serverProblems(name: ServerName, state = inspectDependency(name)): readonly string[] {
  if (state.kind !== 'usable') return [];
  if (![state.path, realpathSync(state.path)].every(isOpenToAll))
    return [
      `only some users can run ${state.path}, but Troupe runs it as a user of its own: install it in /usr/local/bin`,
    ];
  if (name !== 'redis') return [];
  const tools = [redisTool(state.path, 'cli'), redisTool(state.path, 'check-rdb')];
  const missing = tools.filter((tool) => !path.isAbsolute(tool));
  if (missing.length > 0)
    return [`${state.path} lacks its tools: install ${missing.join(' and ')} in the same directory`];
  const { stdout, stderr } = runProgramSync(tools[0]!, ['--help'], { timeout: HELP_MS });
  return `${stdout}${stderr}`.includes('--tls')
    ? []
    : [`${tools[0]} does not support TLS: install a build of it and of the server that was made with BUILD_TLS=yes`];
}

const isOpenToAll = (file: string): boolean =>
  (statSync(file).mode & 0o001) !== 0 && (file === '/' || isOpenToAll(path.dirname(file)));
