/** `help up` means `up --help`, as with git and kubectl. */
export function helpAsFlag(args: readonly string[]): readonly string[] {
  const [first, ...rest] = args;
  return first === 'help' ? [...rest, '--help'] : args;
}
