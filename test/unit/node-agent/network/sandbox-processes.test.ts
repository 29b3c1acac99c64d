import test from 'ava';
import { SandboxProcesses } from '../../../../node-agent/network/sandbox-processes.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

const [HERE, LATE, UNSEEN] = [1, 2, 3];

function stage() {
  const clock = new ManualClock();
  const isPause = (pid: number) => pid === HERE || (pid === LATE && clock.monotonic() >= 1_000);
  const processes = new SandboxProcesses(clock, async (pid) => (isPause(pid) ? '/pause' : '/usr/sbin/runc'));
  /** Returns the outcome of the check that precedes joining a sandbox to the network. */
  const outcome = async (pid: number, isRunning = true) => {
    let said: string | undefined;
    void processes
      .assertHere(pid, async () => isRunning)
      .then(
        () => (said = 'here'),
        (error: Error) => (said = error.message),
      );
    while (said === undefined) await clock.advance(10);
    return said;
  };
  return { processes, outcome };
}

test('a running sandbox with an invisible process marks the engine as remote, until one is visible', async (t) => {
  const { processes, outcome } = stage();
  t.regex(await outcome(UNSEEN), /not visible on this machine/);
  t.true(processes.areRemote);
  t.is(await outcome(HERE), 'here');
  t.false(processes.areRemote);
});

test('an exited sandbox does not mark the engine as remote, even if it is the first', async (t) => {
  const { processes, outcome } = stage();
  t.regex(await outcome(UNSEEN, false), /exited before its network was set up/);
  t.false(processes.areRemote);
});

test('a slow sandbox is awaited; once one was visible, a timeout does not mark the engine as remote', async (t) => {
  const { processes, outcome } = stage();
  t.is(await outcome(LATE), 'here');
  t.regex(await outcome(UNSEEN), /did not start within 3 s/);
  t.false(processes.areRemote);
});
