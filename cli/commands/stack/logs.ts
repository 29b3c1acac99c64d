/** `troupe stack logs`. */
import { once } from 'node:events';
import { type LogLine, readLogs } from '../../../compose/deploy/stack-logs.js';
import { serviceOf } from '../../../compose/deploy/stack-objects.js';
import { resolveTarget } from './resolve-target.js';
import { type ClusterOptions, reporter, reportingFailure, requireContainers, withApi } from './stack-session.js';
import { plainLogLine } from '../../../server/process/plain-log-line.js';
import { stdout } from '../../../server/process/terminal.js';

interface LogsFlags extends ClusterOptions {
  readonly follow: boolean;
  /** -1 for all lines. */
  readonly tail?: number;
  /** In milliseconds. */
  readonly since?: number;
  readonly timestamps: boolean;
  readonly logPrefix: boolean;
}

/** The random end of a pod's name, with its dash. */
const SUFFIX_LENGTH = 6;

export const logs = (words: readonly string[], flags: LogsFlags): Promise<void> =>
  reportingFailure(async () => {
    const { stack, services } = await resolveTarget('logs', words, flags);
    // Following would otherwise go on after `| head` has exited.
    process.stdout.on('error', () => process.exit());
    await withApi(stack, flags, async (api) => {
      const containers = await requireContainers(api, stack, services);
      const shown = containers.filter(({ service }) => services.length === 0 || services.includes(service));
      const width = Math.max(...shown.map(({ service }) => service.length)) + SUFFIX_LENGTH;
      let drained: Promise<unknown> | undefined;
      const write = ({ pod, time, text }: LogLine) => {
        const source = `${serviceOf(pod)}${pod.metadata.name.slice(-SUFFIX_LENGTH)}`;
        const prefix = `${flags.logPrefix ? `${source.padEnd(width)} | ` : ''}${flags.timestamps ? `${time} ` : ''}`;
        if (stdout.line(plainLogLine(prefix + text))) return undefined;
        return (drained ??= once(process.stdout, 'drain').finally(() => (drained = undefined)));
      };
      const { follow, tail, since } = flags;
      const limits = { tail: tail === -1 ? undefined : tail, sinceSeconds: since && Math.ceil(since / 1_000) };
      if (!(await readLogs(api, stack, { services, follow, ...limits }, { ...reporter, write }))) process.exitCode = 1;
    });
  });
