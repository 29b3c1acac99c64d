import test from 'ava';
import { SandboxProcesses } from '../../../../node-agent/network/sandbox-processes.js';
import { ManualClock } from '../../../harness/manual-clock.js';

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

test('a sandbox that runs where it is not seen shows an engine elsewhere, until one is seen', async (t) => {
  const { processes, outcome } = stage();
  t.regex(await outcome(UNSEEN), /not visible on this machine/);
  t.true(processes.areRemote);
  t.is(await outcome(HERE), 'here');
  t.false(processes.areRemote);
});

test('one that has ended says nothing of the engine, also as the first', async (t) => {
  const { processes, outcome } = stage();
  t.regex(await outcome(UNSEEN, false), /exited before its network was set up/);
  t.false(processes.areRemote);
});

test('a slow one is waited for, and one that is too slow fails alone once another was seen', async (t) => {
  const { processes, outcome } = stage();
  t.is(await outcome(LATE), 'here');
  t.regex(await outcome(UNSEEN), /did not start within 3 s/);
  t.false(processes.areRemote);
});
