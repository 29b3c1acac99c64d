/** Creates and removes the system users of a control-plane node. Each has a group of the same name. */
import { readFileSync } from 'node:fs';
import { runVisibly } from '../../server/process/debian-install.js';
import { serviceUsers } from '../supervisor/process-specs.js';

interface Role {
  readonly isControl: boolean;
  readonly isNonVoting?: boolean | undefined;
}

function entryOf(file: '/etc/passwd' | '/etc/group', name: string): readonly string[] | undefined {
  const lines = readFileSync(file, 'utf8').split('\n');
  return lines.find((line) => line.startsWith(`${name}:`))?.split(':');
}

const primaryGroupIdOf = (name: string): string | undefined => entryOf('/etc/passwd', name)?.[3];
const groupIdOf = (name: string): string | undefined => entryOf('/etc/group', name)?.[2];
const isComplete = (name: string): boolean =>
  groupIdOf(name) !== undefined && groupIdOf(name) === primaryGroupIdOf(name);

/** Includes those that lack their group or only have it, because useradd writes its files one by one. */
export function findMissingUsers({ isControl, isNonVoting }: Role): readonly string[] {
  if (isControl) return Object.values(serviceUsers).filter((name) => !isComplete(name));
  return isNonVoting ? [serviceUsers.host, serviceUsers.gateway].filter((name) => !isComplete(name)) : [];
}

/** Idempotent, even after an interruption. */
export async function ensureUser(name: string): Promise<void> {
  if (groupIdOf(name) === undefined) await runVisibly('groupadd', ['--system', name]);
  if (primaryGroupIdOf(name) === undefined)
    await runVisibly('useradd', ['--system', '--gid', name, '--no-create-home', '--shell', '/usr/sbin/nologin', name]);
  else if (!isComplete(name)) await runVisibly('usermod', ['--gid', name, name]);
}

/** Idempotent. userdel leaves the group unless /etc/login.defs sets USERGROUPS_ENAB. */
export async function removeUser(name: string): Promise<void> {
  if (primaryGroupIdOf(name) !== undefined) await runVisibly('userdel', [name]);
  if (groupIdOf(name) !== undefined) await runVisibly('groupdel', [name]);
}
