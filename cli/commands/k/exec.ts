/** `exec`: runs a command in a container, and returns its exit code. */
import { type ExecOptions, execInPod } from '../../cluster/exec-in-pod.js';
import { chooseContainer, choosePod } from './pod-choice.js';
import type { Session } from '../../../client/session.js';
import { stderr } from '../../../server/process/terminal.js';

export async function exec(
  session: Session,
  arg: string,
  command: readonly string[],
  options: ExecOptions,
): Promise<number> {
  const pod = await choosePod(session, arg);
  const tty = options.tty === true && process.stdin.isTTY === true;
  if (options.tty && !tty) stderr.line('Unable to use a TTY - input is not a terminal or the right kind of file');
  const where = session.at(session.types.named('pods'), pod.metadata.name);
  const container = chooseContainer(pod, options.container);
  return execInPod(session.client, where, command, { container, stdin: options.stdin, tty });
}
