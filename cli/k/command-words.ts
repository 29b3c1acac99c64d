/** Brings a command line of kubectl's habits into the order that the small client reads. Pure. */

/** kubectl takes these before its command, too. */
const common = ['-n', '--namespace', '--kubeconfig', '--data'];

/** `-n shop get pods` becomes `get -n shop pods`, and `exec pod ls -l` gets the `--` that the shell's or npm's own parsing may have eaten. */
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

/** Undefined for a command that is there. */
export function checkCommand([command = '-']: readonly string[], known: readonly string[]): string | undefined {
  if (command.startsWith('-') || known.includes(command)) return undefined;
  return `error: the small client has no command ${JSON.stringify(command)}, only ${known.join(', ')}. kubectl has them all: https://kubernetes.io/docs/tasks/tools/`;
}
