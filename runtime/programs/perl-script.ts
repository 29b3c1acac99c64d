/** Assembles Perl scripts, which make the system calls that Node.js lacks. */

/** The values of `process.arch`, in the order of the table's columns. */
const ARCHITECTURES = ['x64', 'arm64'];

const SYSTEM_CALLS: Readonly<Record<string, readonly [x64: number, arm64: number]>> = {
  clock_gettime: [228, 113],
  fchownat: [260, 54],
  lgetxattr: [192, 9],
  llistxattr: [195, 12],
  lremovexattr: [198, 15],
  lsetxattr: [189, 6],
  mknodat: [259, 33],
  mount: [165, 40],
  move_mount: [429, 429],
  open_tree: [428, 428],
  prctl: [157, 167],
  recvmsg: [47, 212],
  sendfile: [40, 71],
  sendmsg: [46, 211],
  setns: [308, 268],
  statfs: [137, 43],
  statx: [332, 291],
  syncfs: [306, 267],
  umount2: [166, 39],
  unshare: [272, 97],
  utimensat: [280, 88],
};

export const hasSystemCalls = (architecture: string = process.arch): boolean => ARCHITECTURES.includes(architecture);

/**
 * Returns the arguments for `perl`. A script finds the numbers of system calls in `%SYS`. Throws if it uses them on an
 * unknown architecture, where a number would mean another call.
 */
export function perlArguments(source: string, args: readonly string[], architecture: string = process.arch): string[] {
  if (!source.includes('$SYS{')) return ['-e', source, '--', ...args];
  if (!hasSystemCalls(architecture)) throw new Error(`the ${architecture} architecture is not supported`);
  const column = ARCHITECTURES.indexOf(architecture);
  const numbers = Object.entries(SYSTEM_CALLS).map(([name, row]) => `${name} => ${row[column]}`);
  // Without a line break, so that Perl's errors have the script's own line numbers.
  return ['-e', `my %SYS = (${numbers.join(', ')}); ${source}`, '--', ...args];
}
