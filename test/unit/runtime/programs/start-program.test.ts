import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import test from 'ava';
import { sendRestartSignals } from '../../../../runtime/programs/restart-signals.js';
import { runProgram, runProgramSync } from '../../../../runtime/programs/run-program.js';
import { startProgram } from '../../../../runtime/programs/start-program.js';
import { openLmdb } from '../../../contract/lmdb-stage.js';
import { skipIf } from '../../../harness/skip-if.js';

const onLinux = skipIf(process.platform === 'linux' ? undefined : 'needs Linux', test.serial);
const listing = (pid: number | string) => ['-l', `/proc/${pid}/fd/`];

onLinux('no program inherits a descriptor of a store, also of one that opens after the first start', async (t) => {
  await runProgram('true', []);
  const { end } = await openLmdb({});
  t.teardown(end);
  // This process closes the child's pipes meanwhile, and ls fails if a descriptor vanishes.
  t.regex(await runProgram('sh', ['-c', 'ls "$@" || true', 'sh', ...listing(process.pid)]), /data\.mdb/);
  await t.throwsAsync(runProgram('/missing', []), { code: 'ENOENT' });
  const outputs = [
    await runProgram('ls', listing('self')),
    runProgramSync('ls', listing('self'), {}).stdout,
    await text(startProgram('ls', listing('self'), { parentDeathSignal: 'SIGKILL' }).stdout),
  ];
  for (const output of outputs) {
    t.regex(output, / 1 -> /);
    t.notRegex(output, /data\.mdb/);
  }
});

onLinux('a tied and restricted program has the PID that its caller sees', async (t) => {
  const script = 'echo $$; setpriv --dump | grep no_new_privs';
  const child = startProgram('sh', ['-c', script], { parentDeathSignal: 'SIGTERM', privileges: ['--no-new-privs'] });
  t.regex(await text(child.stdout), new RegExp(`^${child.pid}\nno_new_privs: 1\n`));
  const dump = await text(startProgram('setpriv', ['--dump'], { parentDeathSignal: 'SIGTERM' }).stdout);
  t.regex(dump, /^Parent death signal: TERM$/m);
});

onLinux('a restart signals only the programs that die with this process', async (t) => {
  const [tied, free] = [startProgram('cat', [], { parentDeathSignal: 'SIGKILL' }), startProgram('cat', [])];
  const exits = Promise.all([once(tied, 'exit'), once(free, 'exit')]);
  sendRestartSignals();
  free.stdin.end();
  t.deepEqual(await exits, [
    [null, 'SIGKILL'],
    [0, null],
  ]);
});
