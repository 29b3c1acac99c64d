/** Checks whether users other than root can run this checkout. They cannot if it is in root's home directory. */
import { spawnSync } from 'node:child_process';
import { troupeEntryPoint } from './troupe-process.js';

const nobody = { uid: 65_432, gid: 65_433 };

export function whyNotReadable(): string | undefined {
  const { status } = spawnSync(process.execPath, [troupeEntryPoint, '--help'], { ...nobody, stdio: 'ignore' });
  return status === 0 ? undefined : "other users can't read this checkout";
}
