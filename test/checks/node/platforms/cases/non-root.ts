/** A Linux user who may use the engine's socket, as the group `docker` may, but is not root. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { noUpstream } from '../../../../harness/cluster/troupe-process.js';
import { until } from '../../../../harness/deadlines.js';
import { runMainJob } from '../main-job.js';
import {
  checkLocalImageAndVolumes,
  containerIds,
  expectIngress,
  filesLeftBy,
  includes,
} from '../node-container-steps.js';
import { tracesOn } from '../../../../harness/platforms/engine-traces.js';
import type { Platform, PlatformContext } from '../../../../harness/platforms/platform.js';
import { startUserMachine, type User } from '../../../../harness/platforms/user-machine.js';
import { shellWord } from '../../../../../schemas/text/shell-word.js';

const UP = ['up', ...noUpstream];
const INGRESS = '127.0.0.1:8080';
const QUESTION = 'Run the node there?';

export const platform: Platform = {
  summary: "a user without root, in the group of the engine's socket",
  async run(context) {
    const { progress } = context;
    const machine = await startUserMachine(context, 'linux');
    const { user } = machine;
    const before = await tracesOn(machine);

    await progress.step('Without a terminal, nothing is asked and nothing privileged starts', async () => {
      assert.match(await user.troupe(...UP, '--detach'), /Service routing is disabled.*--node-container on/);
      assert.deepEqual(await machine.docker.listVolumes().then(({ Volumes }) => Volumes ?? []), []);
      await user.troupe('down', '--purge', '--yes');
    });
    const first = inTerminal(context, user, UP);
    await progress.step("troupe up, which asks and builds the node's image", async () => {
      await first.prints(QUESTION);
      first.types('y\n');
      await first.prints('Try next');
    });
    await runMainJob({ kubectl: user.kubectl, ingress: INGRESS }, progress);
    await progress.step('A locally built image, subPath and hostPath', () => checkLocalImageAndVolumes(machine, user));
    await progress.step("Other users cannot enter the node's volume", async () => {
      const { Volumes } = await machine.docker.listVolumes();
      const volume = Volumes.find(({ Name }) => Name.startsWith('troupe-node-'))!;
      assert.equal((await machine.onEngineMachine(`stat -c %a /run/${volume.Name}`)).trim(), '700');
    });
    await progress.step('Ctrl-C keeps the pods, and the next start asks nothing', async () => {
      const ids = await containerIds(user);
      first.types('\u0003');
      await first.prints('containers keep running');
      await first.exited;
      await inTerminal(context, user, [...UP, '--detach']).prints('running in the background');
      await expectIngress(user, INGRESS);
      assert.deepEqual(await containerIds(user), ids);
    });
    await progress.step('troupe down --purge', () => user.troupe('down', '--purge', '--yes'));
    assert.deepEqual(filesLeftBy(user), []);
    assert.deepEqual(await tracesOn(machine), before);
  },
};

function inTerminal(context: PlatformContext, user: User, args: readonly string[]) {
  const line = user
    .command(...args)
    .map(shellWord)
    .join(' ');
  // nsenter would die of the Ctrl-C, and take the terminal with it.
  const terminal = spawn('script', ['-qec', `trap '' INT; exec ${line}`, '/dev/null'], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  const exited = once(terminal, 'close');
  context.teardown(() => terminal.kill('SIGKILL'));
  let output = '';
  terminal.stdout.on('data', (bytes: Buffer) => (output += bytes.toString()));
  return {
    exited,
    types: (keys: string) => terminal.stdin.write(keys),
    async prints(part: string): Promise<void> {
      await until(
        async () => output,
        (text) => includes(part)(text) || terminal.stdout.closed,
        300_000,
      );
      assert.ok(output.includes(part), output);
    },
  };
}
