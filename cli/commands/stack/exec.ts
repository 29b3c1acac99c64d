/** `troupe stack exec`. */
import { execInPod } from '../k/exec.js';
import { type ClusterOptions, reportingFailure, requireContainers, withApi } from './stack-session.js';

interface ExecFlags extends ClusterOptions {
  readonly tty?: boolean;
  readonly index: number;
}

/** Sets the exit code to the command's. */
export const execInService = (
  stack: string,
  service: string,
  words: readonly string[],
  flags: ExecFlags,
): Promise<void> =>
  reportingFailure(async () => {
    const command = words[0] === '--' ? words.slice(1) : words;
    const flag = [service, words[0]!].find((word) => word.startsWith('-') && word !== '--');
    if (flag !== undefined)
      throw new Error(`put ${flag} before the stack's name: all after it is the service and the command`);
    if (command.length === 0) throw new Error('specify the command to run, such as sh');
    await withApi(stack, flags, async (api) => {
      const containers = (await requireContainers(api, stack, [service])).filter((one) => one.service === service);
      const running = containers.filter(({ state }) => state === 'running');
      if (running.length === 0) throw new Error(`service ${service} is not running: ${containers[0]!.status}`);
      const pod = running[flags.index - 1]?.pod;
      if (pod === undefined) throw new Error(`--index must be from 1 to ${running.length} for service ${service}`);
      const tty = flags.tty !== false && process.stdin.isTTY === true && process.stdout.isTTY === true;
      process.exitCode = await execInPod(api.client, api.pathOf('Pod', pod), command, { stdin: true, tty });
    });
  });
