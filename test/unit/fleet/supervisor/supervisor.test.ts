import test from 'ava';
import { type ProcessSpec, Supervisor } from '../../../../fleet/supervisor/supervisor.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

/** Creates a supervisor with fake processes that exit on a signal or when the test crashes them. */
function aStage() {
  const clock = new ManualClock();
  const done: string[] = [];
  const crash = new Map<string, () => void>();
  const launcher = {
    writeFiles: ({ name }: ProcessSpec) => void done.push(`files ${name}`),
    start({ name, virtualIp }: ProcessSpec) {
      done.push(`start ${name}`);
      let end: (how: string) => void = () => {};
      const exited = new Promise<string>((resolve) => (end = resolve));
      crash.set(name, () => end('code 1'));
      return {
        exited,
        kill(signal: string) {
          done.push(`${signal} ${name}`);
          end(signal);
        },
        prepareStop:
          virtualIp &&
          (async () => {
            done.push(`hold ${name}`);
            return async () => void done.push(`release ${name}`);
          }),
        reload: async () => void done.push(`reload ${name}`),
      };
    },
  };
  const supervisor = new Supervisor({ launcher, clock, print: () => {} });
  const taken = () => done.splice(0);
  return { clock, supervisor, taken, crash };
}

const program = (name: string, more: Partial<ProcessSpec> = {}): ProcessSpec => ({
  name,
  command: name,
  args: [],
  files: {},
  ...more,
});

test('processes start in order and stop in reverse order', async (t) => {
  const { supervisor, taken } = aStage();
  await supervisor.run([program('redis'), program('host')]);
  t.deepEqual(taken(), ['start redis', 'start host']);
  await supervisor.stop();
  t.deepEqual(taken(), ['SIGTERM host', 'SIGTERM redis']);
});

test('a process that exits is restarted with increasing backoff', async (t) => {
  const { clock, supervisor, taken, crash } = aStage();
  await supervisor.run([program('host')]);
  const livesAgainAfter = async () => {
    taken();
    crash.get('host')!();
    let ms = 0;
    for (; !taken().includes('start host'); ms += 500) await clock.advance(500);
    return ms;
  };
  t.deepEqual([await livesAgainAfter(), await livesAgainAfter(), await livesAgainAfter()], [500, 1_000, 2_000]);
  await clock.advance(60_000);
  t.is(await livesAgainAfter(), 500);
  crash.get('host')!();
  await supervisor.stop();
  taken();
  await clock.advance(60_000);
  t.deepEqual(taken(), [], 'a stopped process is not restarted');
});

test('a change restarts only the affected process, or reloads it if it can reread its files', async (t) => {
  const { supervisor, taken } = aStage();
  const nats = program('nats', { reload: 'SIGHUP', files: { conf: 'a' } });
  await supervisor.run([nats, program('host')]);
  taken();
  await supervisor.run([{ ...nats, files: { conf: 'b' } }, program('host')]);
  t.deepEqual(taken(), ['files nats', 'reload nats']);
  await supervisor.run([{ ...nats, files: { conf: 'b' } }, program('host', { args: ['--new'] })]);
  t.deepEqual(taken(), ['SIGTERM host', 'start host']);
  await supervisor.run([program('host', { args: ['--new'] })]);
  t.deepEqual(taken(), ['SIGTERM nats']);
});

test('new connections are held from before a server is signalled until it has exited', async (t) => {
  const { supervisor, taken } = aStage();
  await supervisor.run([program('gateway', { virtualIp: { address: '192.0.2.1', port: 6443 } })]);
  await supervisor.restart('gateway');
  t.deepEqual(taken().slice(1), ['hold gateway', 'SIGTERM gateway', 'release gateway', 'start gateway']);
});

test('the processes of a group are signalled together', async (t) => {
  const { supervisor, taken } = aStage();
  await supervisor.run([program('nats'), program('host', { group: 'host' }), program('host-2', { group: 'host' })]);
  const stopped = supervisor.stop();
  t.deepEqual(taken().slice(3), ['SIGTERM host-2', 'SIGTERM host']);
  await stopped;
  t.deepEqual(taken(), ['SIGTERM nats']);
});
