/** Every command finds the same cluster, from every directory. */
import { execFile } from 'node:child_process';
import path from 'node:path';
import { promisify } from 'node:util';
import test from 'ava';
import type { Command } from 'commander';
import { createClientCommand } from '../../../../cli/commands/k/main.js';
import { createProgram } from '../../../../cli/create-program.js';
import { deadlineFor } from '../../../harness/deadlines.js';
import { decisions, notRun } from './decisions.js';
import { situations } from './expected-outcome.js';
import type { Report } from './run-everywhere.js';

const isRoot = process.platform === 'linux' && process.getuid?.() === 0;
const asRoot = isRoot ? test : test.skip;
const skipped = isRoot ? '' : ' (skipped: needs root)';

/** Hides this machine's clusters, fleet, Docker Engine and network. */
const NAMESPACES = ['--mount', '--net', '--pid', '--fork', '--kill-child', '--mount-proc'];
const ISOLATION = `
  ip link set lo up
  for directory in /etc /run /var/lib/kubelet; do
    if [ -d $directory ]; then mount -t tmpfs tmpfs $directory; fi
  done
  echo root:x:0:0::/run/home:/bin/sh > /etc/passwd
  mkdir /run/bin /run/tmp
  ln -s "$(command -v tar)" "$(command -v gzip)" /run/bin
  PATH=/run/bin HOME=/run/home TMPDIR=/run/tmp exec "$@"`;

const lines = decisions.flatMap((decision) => decision.lines);

/** The commands that have an action. `troupe k` has a parser of its own. */
function runnableCommands(command: Command, words: readonly string[] = []): string[] {
  const { commands } = words.join() === 'k' ? createClientCommand(() => {}) : command;
  const isRunnable = commands.length === 0 || Reflect.get(command, '_actionHandler') !== null;
  const inner = commands.flatMap((one) => runnableCommands(one, [...words, one.name()]));
  return isRunnable ? [words.join(' '), ...inner] : inner;
}

test('every command has a decision about the cluster that it finds', async (t) => {
  const commands = runnableCommands(await createProgram('--help'));
  const longestFirst = commands.toSorted((a, b) => b.length - a.length);
  const commandOf = (line: string): string => longestFirst.find((name) => `${line} `.startsWith(`${name} `)) ?? line;
  t.deepEqual([...new Set([...lines.map(commandOf), ...notRun])].sort(), commands.sort());
});

async function runIsolated(script: string): Promise<Report> {
  const command = [process.execPath, path.join(import.meta.dirname, script)];
  const options = {
    env: { PATH: process.env['PATH'] },
    timeout: deadlineFor(900_000),
    killSignal: 'SIGKILL' as const,
    maxBuffer: 2 ** 26,
  };
  const args = [...NAMESPACES, 'sh', '-ec', ISOLATION, 'sh', ...command];
  return JSON.parse((await promisify(execFile)('unshare', args, options)).stdout) as Report;
}

asRoot(
  `in every situation, each command acts on the cluster that it must find, or fails and says why${skipped}`,
  async (t) => {
    const { runs, failures } = await runIsolated('run-everywhere.js');
    t.is(runs, lines.length * situations.length);
    t.deepEqual(failures.slice(0, 20), [], `${failures.length} runs failed`);
  },
);

asRoot(
  `no command runs a plugin of another user's cluster or of a pod that imitates one, or contacts it${skipped}`,
  async (t) => {
    const { runs, failures } = await runIsolated('run-beside-strangers.js');
    t.true(runs > lines.length);
    t.deepEqual(failures.slice(0, 20), [], `${failures.length} runs failed`);
  },
);
