/** Runs a simulation or a test file with a mutation applied, in a separate process, until it fails. */
import { spawn } from 'node:child_process';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import type { JudgedMutation } from './all-mutations.js';
import { flagOf } from './simulation-kinds.js';

export interface Verdict {
  /** `seed N` or `test`, or undefined if nothing detected the mutation. */
  readonly detectedBy: string | undefined;
  /** The violation that was detected, or why none was. */
  readonly what: string;
}

const fileHere = (name: string) => fileURLToPath(new URL(name, import.meta.url));
const HOOK = `--import=${new URL('mutation-hook.js', import.meta.url).href}`;

/**
 * Tries seeds 1 to `seedsMax` of the simulation that must detect the mutation, or its test file. Throws if the mutation
 * can't be applied.
 */
export async function runMutation(mutation: JudgedMutation, seedsMax: number): Promise<Verdict> {
  if (mutation.by === 'test') {
    const ava = [fileHere('../../../node_modules/.bin/ava'), '--no-color', '--fail-fast', `--node-arguments=${HOOK}`];
    const failed = await findFailure(mutation, [...ava, `build/test/${mutation.test}.test.js`], /\[fail\]: (.*)$/m);
    return { detectedBy: failed && 'test', what: failed?.[1] ?? `not detected by test/${mutation.test}.test.ts` };
  }
  const flags = `--seeds ${seedsMax} --stop --jobs 1 --lines 0 ${flagOf(mutation.by)}`.split(' ').filter(Boolean);
  const args = [HOOK, fileHere('simulate.js'), ...flags];
  const failed = await findFailure(mutation, args, /^FAILED (seed \d+), step \d+: (.{0,160})/m);
  return { detectedBy: failed?.[1], what: failed?.[2] ?? `not detected by ${seedsMax} seeds` };
}

async function findFailure(
  { name }: JudgedMutation,
  args: readonly string[],
  failure: RegExp,
): Promise<RegExpExecArray | undefined> {
  const child = spawn(process.execPath, args, {
    cwd: fileHere('../../..'),
    env: { ...process.env, TROUPE_MUTATION: name },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const closed = new Promise<number | null>((resolve) => child.on('close', resolve));
  const [out, err, code] = await Promise.all([text(child.stdout), text(child.stderr), closed]);
  const failed = failure.exec(out) ?? undefined;
  if (!failed && code !== 0) throw new Error(`${name}: ${err || out}`);
  return failed;
}
