/** Normalizes kubectl-style arguments into the order that the command parser expects. */

/** kubectl also accepts these flags before the command. */
const common = ['-n', '--namespace', '--kubeconfig', '--context', '--data', '--data-dir'];

/**
 * Turns `-n shop get pods` into `get -n shop pods`. Also restores the `--` in `exec pod ls -l`, which a shell or npm
 * may have removed.
 */
export function normalizeArgs(args: readonly string[]): readonly string[] {
  const [flag = ''] = args;
  const [name = ''] = flag.split('=');
  if (!common.includes(name)) return withSeparator(args);
  const length = name === flag ? 2 : 1;
  const [command, ...rest] = normalizeArgs(args.slice(length));
  return command === undefined ? args : [command, ...args.slice(0, length), ...rest];
}

function withSeparator(args: readonly string[]): readonly string[] {
  const [command, pod, ...rest] = args;
  if (command !== 'exec' || !pod || pod.startsWith('-') || args.includes('--')) return args;
  return [command, pod, '--', ...rest];
}

/** Returns an error message if the command is unknown, and undefined otherwise. */
export function checkCommand([command = '-']: readonly string[], known: readonly string[]): string | undefined {
  if (command.startsWith('-') || known.includes(command)) return undefined;
  return `error: the built-in client has no command ${JSON.stringify(command)}, only ${known.join(', ')}. kubectl has them all: https://kubernetes.io/docs/tasks/tools/`;
}
