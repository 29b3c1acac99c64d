/** The guards that a start must not lose as a side effect of another flag, or of its omission. */
import type { SettingFlags } from '../../../schemas/fleet/settings.js';
import { commandLine, dataFlag } from '../../../server/process/command-line.js';

/** Throws one line if `--authorization-mode` would replace the authorizers that the cluster keeps. */
export function assertAuthorizersAreKept(kept: SettingFlags, given: SettingFlags, dataDirectory: string): void {
  const [file] = kept['--authorization-config'] ?? [];
  if (file === undefined || !('--authorization-mode' in given)) return;
  const unset = commandLine('settings', ['unset', 'authorization-config', ...dataFlag(dataDirectory)]);
  throw new Error(
    `--authorization-mode would replace the authorizers of the kept --authorization-config ${file}: leave out the mode, or first run \`${unset}\``,
  );
}

/**
 * An AuthenticationConfiguration grants access, so it is not kept. But it may also close the paths that are anonymous
 * by default. Returns the setting that keeps them closed without the file.
 */
export async function findImpliedGuards(flags: SettingFlags): Promise<SettingFlags> {
  const [file] = flags['--authentication-config'] ?? [];
  if (file === undefined) return {};
  const { closesPublicPaths } = await import('../../../server/auth/authentication-file.js');
  return closesPublicPaths(file) ? { '--no-anonymous-auth': [] } : {};
}
