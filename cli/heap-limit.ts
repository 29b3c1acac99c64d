/** Limits the reach of the heap limit in cli/node-flags, which Node.js lets override every other one. */

/** Half of the memory of the machine or its cgroup. Node's own default ends at 4 GB. */
const DEFAULT_LIMIT = '--max-old-space-size-percentage=50';
const LIMIT_FLAG = /--max[-_]old[-_]space[-_]size/;

/**
 * Restarts this process without the default if the user has set a limit. The launchers cannot decide that alone,
 * because services and child processes start with recorded flags. Call it before the compile cache is enabled, which
 * depends on V8's flags.
 */
export function respectExplicitHeapLimits(): void {
  const { execPath, execArgv, argv, env } = process;
  if (!execArgv.includes(DEFAULT_LIMIT)) return;
  const others = execArgv.filter((flag) => flag !== DEFAULT_LIMIT);
  if (LIMIT_FLAG.test([...others, env['NODE_OPTIONS']].join(' ')))
    process.execve?.(execPath, [execPath, ...others, ...argv.slice(1)], env);
  // This thread keeps its limit, and workers get their `resourceLimits`.
  process.getBuiltinModule('node:v8').setFlagsFromString('--max-old-space-size=0');
}
