/** Runs the simulation with a mutation applied, in a separate process, until a seed fails. */
import { spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import type { JudgedMutation } from './all-mutations.js';
import { flagOf } from './simulation-kinds.js';

export interface Verdict {
  readonly mutation: JudgedMutation;
  /** The seed that detected the mutation, or undefined if none did. */
  readonly seed: number | undefined;
  /** The violation that was detected, or why none was. */
  readonly what: string;
}

const fileHere = (name: string) => fileURLToPath(new URL(name, import.meta.url));

/**
 * Tries seeds 1 to `seedsMax` of the simulation that must detect the mutation. Throws if the mutation can't be applied.
 */
export async function runMutation(mutation: JudgedMutation, seedsMax: number): Promise<Verdict> {
  const args = [
    '--import',
    fileHere('mutation-hook.js'),
    fileHere('simulate.js'),
    '--seeds',
    String(seedsMax),
    '--stop',
    '--jobs',
    '1',
    '--lines',
    '0',
    ...flagOf(mutation.by).split(' ').filter(Boolean),
  ];
  const child = spawn(process.execPath, args, {
    env: { ...process.env, TROUPE_MUTATION: mutation.name },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const [out, err] = [textOf(child.stdout), textOf(child.stderr)];
  const code = await new Promise<number | null>((resolve) => child.on('close', resolve));
  const text = await out;
  const failed = /^FAILED seed (\d+), step \d+: (.*)$/m.exec(text);
  if (failed) return { mutation, seed: Number(failed[1]), what: failed[2]!.slice(0, 160) };
  if (code !== 0) throw new Error(`${mutation.name}: ${await err}`);
  return { mutation, seed: undefined, what: `not detected by ${seedsMax} seeds` };
}

async function textOf(stream: NodeJS.ReadableStream): Promise<string> {
  let text = '';
  for await (const chunk of stream) text += String(chunk);
  return text;
}
