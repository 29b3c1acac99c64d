/** `troupe stack exec`. */
import type { StackApi } from '../../../compose/deploy/stack-api.js';
import { type ExecSettings, withExecSettings } from '../../../schemas/stacks/exec-settings.js';
import { execInPod } from '../../cluster/exec-in-pod.js';
import { resolveTarget, type TargetOptions } from './resolve-target.js';
import { reportingFailure, requireContainers, withApi } from './stack-session.js';

export interface ProcessFlags extends TargetOptions, ExecSettings {
  readonly tty?: boolean;
}

export const wantsTerminal = ({ tty }: ProcessFlags): boolean =>
  tty !== false && process.stdin.isTTY === true && process.stdout.isTTY === true;

/** Returns all replicas, or that of `index`. Throws if there is none. */
export async function findRunningPods(
  api: StackApi,
  stack: string,
  service: string,
  index: number | undefined,
): Promise<string[]> {
  const containers = (await requireContainers(api, stack, [service])).filter((one) => one.service === service);
  const running = containers.filter(({ state }) => state === 'running').map(({ pod }) => pod!);
  if (running.length === 0) throw new Error(`service ${service} is not running: ${containers[0]!.status}`);
  if (index === undefined) return running;
  const pod = running[index - 1];
  if (pod === undefined) throw new Error(`--index must be from 1 to ${running.length} for service ${service}`);
  return [pod];
}

/** Sets the exit code to the command's. */
export const execInService = (
  args: readonly string[],
  flags: ProcessFlags & { readonly index: number },
): Promise<void> =>
  reportingFailure(async () => {
    const { stack, services } = await resolveTarget('exec', args, flags);
    const [service = '', ...words] = services;
    const command = words[0] === '--' ? words.slice(1) : words;
    const flag = services.slice(0, 2).find((word) => word.startsWith('-') && word !== '--');
    if (flag !== undefined) throw new Error(`put ${flag} before the names: all after them is the command`);
    if (command.length === 0)
      throw new Error(`specify a service of stack ${stack} and the command to run, such as web sh`);
    await withApi(stack, flags, async (api) => {
      const [pod] = await findRunningPods(api, stack, service, flags.index);
      const streams = { stdin: true, tty: wantsTerminal(flags) };
      process.exitCode = await execInPod(api.client, api.pathOf('Pod', pod), withExecSettings(command, flags), streams);
    });
  });
