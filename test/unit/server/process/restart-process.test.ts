import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { deadlineFor } from '../../../harness/deadlines.js';
import { onLinux } from '../../../harness/skip-if.js';

const build = new URL('../../../../', import.meta.url).href;

/** Runs a process that executes `before`, and `after` once it has restarted. Returns its output. */
function run(t: ExecutionContext, before: string, after: string): string {
  const cwd = mkdtempSync(path.join(tmpdir(), 'troupe-restart-'));
  t.teardown(() => rmSync(cwd, { recursive: true }));
  const script = `
    import { spawn } from 'node:child_process';
    import { existsSync, readFileSync } from 'node:fs';
    import { setTimeout as pause } from 'node:timers/promises';
    const load = (file) => import(new URL(file, '${build}'));
    const { Haproxy } = await load('node-agent/ingress-proxy/haproxy/haproxy.js');
    const { runHelmProcess } = await load('features/helm/runner/helm-process.js');
    const { onStopSignal } = await load('server/process/stop-signals.js');
    const { restartProcess } = await load('server/process/restart-process.js');
    const { env } = process;
    const childExits = async () => {
      while (!readFileSync('/proc/' + env.CHILD + '/stat', 'utf8').includes(') Z ')) await pause(10);
    };
    if (env.RESTARTED) { ${after} } else { env.RESTARTED = '1'; ${before} }`;
  writeFileSync(path.join(cwd, 'main.mjs'), script);
  const { stdout, stderr } = spawnSync(process.execPath, ['main.mjs'], {
    cwd,
    encoding: 'utf8',
    timeout: deadlineFor(),
  });
  return (stdout + stderr).trim();
}

test('a process that stalls while it stops does not come back', (t) => {
  const before = `onStopSignal(async () => restartProcess()); process.emit('SIGTERM'); console.log('went on')`;
  t.is(run(t, before, `console.log('restarted')`), '');
});

onLinux('a restart kills Helm (needs /proc)', (t) => {
  const before = `
    const args = ['-c', 'trap "" TERM; echo $$ > pid; : > started; exec /bin/sleep 600'];
    void runHelmProcess({ executable: '/bin/sh', args, directory: '.', deadlineMs: 600_000 });
    while (!existsSync('started')) await pause(10);
    env.CHILD = readFileSync('pid', 'utf8').trim();
    restartProcess();`;
  t.is(run(t, before, `await childExits(); console.log('exited')`), 'exited');
});

onLinux('nothing waits for an HAProxy that a restart has left as a zombie (needs /proc)', (t) => {
  const after = `
    await childExits();
    const haproxy = new Haproxy('', '.', { after() { throw new Error('waited'); } });
    haproxy.pid = async () => Number(env.CHILD);
    await haproxy.terminate();
    console.log('terminated');`;
  t.is(run(t, `env.CHILD = spawn('/bin/sh', ['-c', '']).pid; restartProcess()`, after), 'terminated');
});
