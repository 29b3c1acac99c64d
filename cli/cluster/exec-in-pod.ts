/** Connects this process's streams to a container. */
import type { Writable } from 'node:stream';
import type { ClusterClient } from '../../client/cluster-client.js';
import { type RemoteCommand, runRemoteCommand } from '../../client/remote-command.js';
import { stderr } from '../../server/process/terminal.js';

export interface ExecOptions {
  readonly container?: string;
  readonly stdin?: boolean;
  readonly tty?: boolean;
}

/** `podPath` is the pod's API path. `container` may be omitted if the pod has only one. */
export async function execInPod(
  client: ClusterClient,
  podPath: string,
  command: readonly string[],
  options: ExecOptions,
): Promise<number> {
  const result = await connectTerminal(client, podPath, options, { command });
  if (typeof result === 'string') stderr.message(`error: ${result}`);
  else if (result !== 0) stderr.line(`command terminated with exit code ${result}`);
  return typeof result === 'string' ? 1 : result;
}

/** For a container's bytes, which are not escaped. */
export const rawOutputs = (): Record<'stdout' | 'stderr', Writable> => ({
  stdout: process.stdout,
  stderr: process.stderr,
});

/** `runRemoteCommand` with this process's streams. */
export async function connectTerminal(
  client: ClusterClient,
  podPath: string,
  { container, stdin = false, tty = false }: ExecOptions,
  remote: RemoteCommand,
): Promise<number | string> {
  const input = stdin ? process.stdin : undefined;
  let sendSize = () => {};
  const onOpen: RemoteCommand['onOpen'] = (resize) => {
    if (!tty) return;
    input?.setRawMode(true);
    sendSize = () => {
      const { columns, rows } = process.stdout;
      if (columns && rows) resize(columns, rows);
    };
    sendSize();
    process.stdout.on('resize', sendSize);
  };
  try {
    return await runRemoteCommand(client, podPath, {
      container,
      tty,
      stdin: input,
      ...rawOutputs(),
      onOpen,
      ...remote,
    });
  } finally {
    process.stdout.off('resize', sendSize);
    if (tty) input?.setRawMode(false);
    input?.unref?.();
  }
}
