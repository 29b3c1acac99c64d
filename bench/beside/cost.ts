/**
 * Measures the cost of work in a process and its descendants: instructions if the machine can count them, otherwise CPU
 * time, which is more sensitive to other load.
 */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { threadTimesOf, treeOf } from './process-tree.js';

const counting = ['stat', '-x,', '-e', 'instructions:u'];

/** Command prefix that counts the command's instructions until it exits. */
export const countingLine = (file: string): readonly string[] => ['perf', ...counting, '-o', file];

/** Time that perf needs to start counting. */
const attachMs = 300;

export const countsInstructions = /^\d+,/m.test(spawnSync('perf', [...counting, 'true'], { encoding: 'utf8' }).stderr);

export const costUnit = countsInstructions ? 'instructions' : 'ms of CPU';

/** `pid` and its threads must exist both before and after the work. */
export async function costOf(pid: number, work: () => Promise<unknown>): Promise<number> {
  if (!countsInstructions) {
    const before = threadTimesOf(pid);
    await work();
    return [...threadTimesOf(pid)].reduce((sum, [thread, ms]) => sum + ms - (before.get(thread) ?? 0), 0);
  }
  const count = await startCounting(['-p', treeOf(pid).join(',')]);
  await work();
  return count.end();
}

interface Count {
  end(): Promise<number>;
}

async function startCounting(of: readonly string[]): Promise<Count> {
  const folder = mkdtempSync(path.join(tmpdir(), 'troupe-perf-'));
  const file = path.join(folder, 'count');
  const perf = spawn('perf', [...countingLine(file).slice(1), ...of], { stdio: 'ignore' });
  await pause(attachMs);
  return {
    async end() {
      const ended = once(perf, 'exit');
      perf.kill('SIGINT');
      await ended;
      const text = readFileSync(file, 'utf8');
      rmSync(folder, { recursive: true });
      return countIn(text);
    },
  };
}

/** Throws if perf counted nothing. */
export function countIn(text: string): number {
  const found = /^(\d+),[^,]*,instructions:u/m.exec(text)?.[1];
  if (found === undefined) throw new Error(`perf counted no instructions: ${text.trim()}`);
  return Number(found);
}
