import test from 'ava';
import { mayMonitorAgain, takeAgentExit } from '../../../../../fleet/supervisor/monitor/agent-exit.js';

/** The text has the cause, the wait status, the run's seconds and the earlier failures. */
const isMonitoredAfter = (text: string): boolean => mayMonitorAgain(takeAgentExit({ TROUPE_AGENT_EXIT: text })!);

test('the third failure in a row starts the supervisor', (t) => {
  t.deepEqual(['exited 256 1 0', 'exited 256 1 1', 'exited 256 1 2'].map(isMonitoredAfter), [true, true, false]);
});

test('a long run ends a series of failures, and a requested restart is no failure', (t) => {
  t.deepEqual(['exited 9 600 2', 'restart 0 1 2'].map(isMonitoredAfter), [true, true]);
});

test('a request for the supervisor, and an unreadable result, start the supervisor', (t) => {
  t.deepEqual(['supervise 0 600 0', 'exited', ''].map(isMonitoredAfter), [false, false, false]);
});

test('the result is read only once', (t) => {
  const environment = { TROUPE_AGENT_EXIT: 'exited 9 1 0' };
  t.deepEqual(takeAgentExit(environment), { cause: 'exited', status: 'SIGKILL', failures: 1 });
  t.is(takeAgentExit(environment), undefined);
});
