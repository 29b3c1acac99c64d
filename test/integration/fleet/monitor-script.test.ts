/** Runs a worker's monitor with shell scripts that stand in for the agent and for `troupe run`. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { readProcessStatus, statusFileIn } from '../../../fleet/state/process-status.js';
import { type AgentExit, takeAgentExit } from '../../../fleet/supervisor/monitor/agent-exit.js';
import { monitorInvocation, type MonitorPlan } from '../../../fleet/supervisor/monitor/monitor-plan.js';
import { machineIds } from '../../../server/node/machine-facts.js';
import { LEASE_FILE, openSiteStore } from '../../../server/node/machine-site.js';
import { serverEnvironment } from '../../../server/process/server-environment.js';
import { waitFor } from '../../harness/deadlines.js';

const onLinux = process.platform === 'linux' ? test : test.skip;
const skipped = process.platform === 'linux' ? '' : ' (skipped: needs Linux)';

const NEXT = ['/bin/sh', '-c', 'printf %s "$TROUPE_AGENT_EXIT"'];
const IDLE = 'echo up; exec sleep 600';
/** The monitor checks several times during this script. */
const BRIEF = 'echo up; sleep 4';
const OVERDUE = { seconds: 60, leftMs: 1 };

function createData(t: ExecutionContext): string {
  const data = mkdtempSync(path.join(tmpdir(), 'troupe-monitor-'));
  t.teardown(() => rmSync(data, { recursive: true }));
  mkdirSync(path.join(data, 'machine'));
  writeFileSync(path.join(data, 'run.json'), '');
  return data;
}

function startMonitor(t: ExecutionContext, script: string, changes: Partial<MonitorPlan> = {}, data = createData(t)) {
  const plan: MonitorPlan = {
    command: ['setpriv', '--pdeathsig', 'KILL', '/bin/sh', '-c', script],
    environment: {},
    directory: data,
    oomScore: 0,
    statusFile: statusFileIn(data),
    runFile: path.join(data, 'run.json'),
    leaseFile: path.join(data, LEASE_FILE),
    bootId: machineIds().bootId!,
    leaseToleranceMs: 0,
    stallLimitMs: 600_000,
    silenceSecondsMax: 600,
    stopDeadlineMs: 600_000,
    failures: 0,
    ...changes,
  };
  const { args, environment } = monitorInvocation(plan, NEXT);
  const child = spawn('perl', args, { env: serverEnvironment(environment) });
  t.teardown(() => child.kill('SIGKILL'));
  const printed = { result: '', log: '' };
  child.stdout.on('data', (chunk: Buffer) => (printed.result += chunk.toString()));
  child.stderr.on('data', (chunk: Buffer) => (printed.log += chunk.toString()));
  const exit: Promise<AgentExit | undefined> = once(child, 'close').then(() =>
    takeAgentExit({ TROUPE_AGENT_EXIT: printed.result || undefined }),
  );
  const waitUntilUp = (): Promise<void> => waitFor(() => printed.log.includes('node: up'));
  return { data, child, printed, exit, waitUntilUp };
}

const saveLease = (data: string, lease: typeof OVERDUE): Promise<void> =>
  openSiteStore(data, () => {}).lease.save(lease);

onLinux(`a crash is passed to the next command, and the agent's last line is recorded${skipped}`, async (t) => {
  const environment = { WORDS: 'a="b" \\ é' };
  const { data, printed, exit } = startMonitor(t, 'printf %s "$WORDS" >&2; exit 3', { environment, failures: 1 });
  t.deepEqual(await exit, { cause: 'exited', status: 'code 3', failures: 2 });
  t.is(printed.log, `node: starting\nnode: ${environment.WORDS}\n`);
  t.deepEqual(readProcessStatus(data), { ready: [], last: { node: environment.WORDS } });
  t.true(existsSync(path.join(data, 'run.json')));
});

onLinux(`a ready agent is recorded, and SIGTERM stops it for good${skipped}`, async (t) => {
  const { data, child, exit } = startMonitor(t, `echo '{"event":"ready"}' >&$TROUPE_READY_FD; ${IDLE}`);
  await waitFor(() => readProcessStatus(data).ready.includes('node'));
  child.kill('SIGTERM');
  t.is(await exit, undefined);
  t.is(child.exitCode, 0);
  t.deepEqual(readProcessStatus(data).ready, []);
  t.false(existsSync(path.join(data, 'run.json')));
});

onLinux(`an agent that requests a restart or the supervisor is stopped, by force if necessary${skipped}`, async (t) => {
  const restarted = startMonitor(t, `kill -USR1 $PPID; ${IDLE}`);
  const forced = startMonitor(t, `trap '' TERM; kill -USR2 $PPID; ${IDLE}`, { stopDeadlineMs: 100 });
  t.deepEqual(await restarted.exit, { cause: 'restart', status: 'SIGTERM', failures: 0 });
  t.deepEqual(await forced.exit, { cause: 'supervise', status: 'SIGKILL', failures: 0 });
});

onLinux(
  `an agent that does not record the expiry of its lease is killed, even if it is stopped${skipped}`,
  async (t) => {
    const { data, printed, exit, waitUntilUp } = startMonitor(t, 'echo up; kill -STOP $$');
    await waitUntilUp();
    await saveLease(data, OVERDUE);
    t.deepEqual(await exit, { cause: 'exited', status: 'SIGKILL', failures: 1 });
    t.regex(printed.log, /has not reacted to the expiry of its pod lease/);
  },
);

const sparingLeases: Readonly<Record<string, readonly [typeof OVERDUE, Partial<MonitorPlan>]>> = {
  'is valid': [{ seconds: 600, leftMs: 600_000 }, {}],
  'has a recorded expiry': [{ seconds: 60, leftMs: 0 }, {}],
  'has expired within the tolerance': [OVERDUE, { leaseToleranceMs: 600_000 }],
  'is from another boot': [OVERDUE, { bootId: 'another' }],
};

for (const [title, [lease, changes]] of Object.entries(sparingLeases))
  onLinux(`an agent whose lease ${title} is left alone${skipped}`, async (t) => {
    const { data, exit, waitUntilUp } = startMonitor(t, BRIEF, changes);
    await waitUntilUp();
    await saveLease(data, lease);
    t.like(await exit, { status: 'code 0' });
  });

onLinux(`the successor of an agent that ignored its lease is left alone${skipped}`, async (t) => {
  const data = createData(t);
  await saveLease(data, OVERDUE);
  t.like(await startMonitor(t, BRIEF, { leaseToleranceMs: -1_000 }, data).exit, { status: 'code 0' });
});

onLinux(`an agent that loops or blocks without a heartbeat is left to the supervisor${skipped}`, async (t) => {
  const looping = startMonitor(t, 'kill -URG $PPID; while :; do :; done', { stallLimitMs: 100 });
  const blocked = startMonitor(t, IDLE, { silenceSecondsMax: 2 });
  for (const { exit } of [looping, blocked]) t.like(await exit, { cause: 'supervise', status: 'SIGKILL' });
  t.regex(looping.printed.log, /--stall-limit/);
});

onLinux(`an agent that sends heartbeats is left alone${skipped}`, async (t) => {
  const script = 'for i in $(seq 50); do kill -URG $PPID; sleep 0.1; done';
  t.like(await startMonitor(t, script, { silenceSecondsMax: 3 }).exit, { status: 'code 0' });
});

onLinux(`with --stall-limit off, an agent without heartbeats is left alone${skipped}`, async (t) => {
  t.like(await startMonitor(t, BRIEF, { stallLimitMs: 0, silenceSecondsMax: 1 }).exit, { status: 'code 0' });
});

onLinux(`an agent runs although its status cannot be written${skipped}`, async (t) => {
  const data = createData(t);
  rmSync(path.join(data, 'machine'), { recursive: true });
  t.like(await startMonitor(t, 'echo up', {}, data).exit, { cause: 'exited', status: 'code 0' });
});
