/** Runs `troupe` commands on a lab machine. */
import type { ChildProcess } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import type { LabMachine } from '../../../tools/lab/lab-machine.js';

export interface CommandOutcome {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

async function said(child: ChildProcess): Promise<CommandOutcome> {
  const code = new Promise<number | null>((resolve) => child.once('close', resolve));
  const [stdout, stderr] = await Promise.all([text(child.stdout!), text(child.stderr!)]);
  return { code: await code, stdout, stderr };
}

/** Runs the version of `troupe` in the directory `root`. */
export const runVersionOn = (root: string, machine: LabMachine, ...words: readonly string[]): Promise<CommandOutcome> =>
  said(machine.troupeOf(root, ...words));

export const runOn = (machine: Pick<LabMachine, 'troupe'>, ...words: readonly string[]): Promise<CommandOutcome> =>
  said(machine.troupe(...words));

/** Returns the command's output. If it fails, rejects with that output and the machine's logs. */
export async function mustRunOn(machine: LabMachine, ...words: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await runOn(machine, ...words);
  if (code === 0) return stdout;
  const log = machine.fileIn('var/lib/troupe-machine/run.log');
  const programs = existsSync(log) ? readFileSync(log, 'utf8').slice(-4_000) : '';
  throw new Error(`${machine.plan.name}: troupe ${words.join(' ')}: ${stdout}${stderr}\n${programs}`);
}

/** Extracts the join token from the output of `troupe`. */
export function parseJoinToken(printed: string): string {
  const [, token] = /join (troupe1\.\S+)/.exec(printed) ?? [];
  if (token === undefined) throw new Error(`no token was printed: ${printed}`);
  return token;
}

/** Returns the last lines of each machine's logs. */
export function lastLogLines(machines: readonly LabMachine[]): string {
  const logs = ['run.log', 'keeper/keeper.log', 'machine/machine.log', 'host/host.log', 'node/node.log'];
  return machines
    .flatMap((machine) => logs.map((log) => machine.fileIn(`var/lib/troupe-machine/${log}`)))
    .filter((file) => existsSync(file))
    .map((file) => `${file}:\n${readFileSync(file, 'utf8').split('\n').slice(-8).join('\n')}`)
    .join('\n');
}
