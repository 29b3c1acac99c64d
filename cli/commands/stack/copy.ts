/** `troupe stack cp`. */
import path from 'node:path';
import type { StackApi } from '../../../compose/deploy/stack-api.js';
import { copyIn, copyOut } from '../../../compose/operate/copy-files.js';
import { type RunScript, scriptsIn } from '../../../compose/operate/run-script.js';
import { findRunningPods } from './exec.js';
import { resolveTarget, type TargetOptions } from './resolve-target.js';
import { userDirectory } from '../../user-directory.js';
import { reporter, withApi } from './stack-session.js';

/** As in Docker, a local path with a colon starts with `/` or `.`. */
const remoteOf = (text: string): RegExpExecArray | null =>
  path.isAbsolute(text) ? null : /^(\w[\w.-]*):\/?(.*)$/s.exec(text);

export async function copy(
  source: string,
  destination: string,
  flags: TargetOptions & { readonly index?: number },
): Promise<void> {
  const [from, to] = [remoteOf(source), remoteOf(destination)];
  if (!from === !to) throw new Error('exactly one of the two paths must have the form SERVICE:PATH');
  const [, service, remote] = (from ?? to)!;
  const given = from ? destination : source;
  if (given === '' || given === '-') throw new Error('specify a local path; for a stream, run tar with `stack exec`');
  // Not normalized, because a final `/` or `/.` has a meaning.
  const local = path.isAbsolute(given) ? given : `${userDirectory()}${path.sep}${given}`;
  const { stack } = await resolveTarget('cp', [], flags);
  await withApi(stack, flags, async (api) => {
    for (const pod of await findRunningPods(api, stack, service!, flags.index ?? (from ? 1 : undefined))) {
      try {
        const run = await openShell(api, pod);
        await (from
          ? copyOut(run, `/${remote}`, local, (line) => reporter.warn(line))
          : copyIn(run, local, `/${remote}`));
      } catch (error) {
        throw new Error(`cannot copy ${source} to ${destination}: ${(error as Error).message}`, { cause: error });
      }
    }
  });
}

/** Copies as root, like Docker, where the cluster allows that, and otherwise as the container's user. */
async function openShell(api: StackApi, pod: string): Promise<RunScript> {
  const open = async (user?: string) => {
    const run = scriptsIn(api.client, api.pathOf('Pod', pod), user);
    await run(':', []);
    return run;
  };
  return open('0').catch(() => open());
}
