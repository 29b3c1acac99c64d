/**
 * The user, variables and directory of `stack exec`, which Kubernetes' exec lacks. They precede the command as a program
 * that cannot exist, so a server that does not know them fails instead of ignoring them, and audit and admission see
 * them.
 */

const EXEC_SETTINGS = '/proc/upgrade-troupe-for-exec-settings';

export interface ExecSettings {
  /** `USER` or `USER:GROUP`, by name or number. */
  readonly user?: string;
  /** `NAME=VALUE` */
  readonly env?: readonly string[];
  readonly workdir?: string;
}

export function withExecSettings(command: readonly string[], { user, env = [], workdir }: ExecSettings): string[] {
  const words = [
    ...(user ? [`user=${user}`] : []),
    ...(workdir ? [`workdir=${workdir}`] : []),
    ...env.map((variable) => `env=${variable}`),
  ];
  return words.length > 0 ? [EXEC_SETTINGS, ...words, '--', ...command] : [...command];
}

/** Returns undefined if the command has no settings, or any that this version does not know. */
export function readExecSettings(words: readonly string[]): (ExecSettings & { command: string[] }) | undefined {
  const end = words.indexOf('--');
  const settings = words.slice(1, end);
  if (words[0] !== EXEC_SETTINGS || end < 0 || !settings.every((word) => /^(user|workdir|env)=./s.test(word)))
    return undefined;
  const all = (prefix: string) =>
    settings.flatMap((word) => (word.startsWith(prefix) ? word.slice(prefix.length) : []));
  return { user: all('user=')[0], workdir: all('workdir=')[0], env: all('env='), command: words.slice(end + 1) };
}
