/** A container whose output is hard to capture, for an agent with and without root. */
import type { ExecutionContext } from 'ava';
import { until } from '../deadlines.js';
import { aPod } from '../fixtures/a-workload.js';
import { TEST_IMAGE } from './images.js';
import { runTroupe, type TroupeProcess } from './troupe-process.js';

const SCRIPT = `
if [ ! -e /state/ran ]; then touch /state/ran; echo "about to crash" >&2; exit 3; fi
printf 'red \\033[31malert\\033[0m \\033]0;title\\007 \\377\\000<\\n'
head -c 40000 /dev/zero | tr '\\0' x; echo needle
trap 'printf goodbye; exit' TERM
echo ready; sleep 1000 & wait`;

/** The pod crashes once, outlives a killed agent, and is deleted. All its lines must be there, once. */
export async function checkOddOutput(
  t: ExecutionContext,
  troupe: TroupeProcess,
  whileRunning?: () => Promise<void>,
): Promise<void> {
  const logs = async (...args: string[]) => (await runTroupe(['logs', '--data', troupe.dataDirectory, ...args])).stdout;
  await troupe.kubectl.apply(
    aPod('odd', {
      image: TEST_IMAGE,
      command: ['sh', '-c', SCRIPT],
      container: { name: 'app', volumeMounts: [{ name: 'state', mountPath: '/state' }] },
      pod: { restartPolicy: 'Always', terminationGracePeriodSeconds: 30, volumes: [{ name: 'state', emptyDir: {} }] },
    }),
  );
  await until(
    () => troupe.kubectl.run('logs odd'),
    ({ stdout }) => stdout.endsWith('ready\n'),
    60_000,
  );
  await until(logs, (text) => text.endsWith('ready\n'));
  await whileRunning?.();
  await troupe.crash();
  await troupe.kubectl.ok('delete pod odd');
  t.deepEqual((await logs('pod/odd')).replace('x'.repeat(40_000), '…').split('\n'), [
    '[odd app] about to crash',
    '[odd app#1] red alert \\x1b]0;title\\x07 \ufffd\\x00<',
    '[odd app#1] …needle',
    '[odd app#1] ready',
    '[odd app#1] goodbye',
    '',
  ]);
}

/** A pod logs while `troupe down` terminates it, when no agent runs. The line must be there, without a gap. */
export async function checkShutdownOutput(t: ExecutionContext, troupe: TroupeProcess): Promise<void> {
  const run = (...args: string[]) => runTroupe([...args, '--data', troupe.dataDirectory], troupe.owner);
  const command = ['sh', '-c', "trap 'echo goodbye; exit' TERM; echo ready; sleep 1000 & wait"];
  const pod = { restartPolicy: 'Never', terminationGracePeriodSeconds: 30 };
  await troupe.kubectl.apply(aPod('last', { image: TEST_IMAGE, command, pod }));
  await until(
    () => run('logs', 'last'),
    ({ stdout }) => stdout.endsWith('ready\n'),
  );
  await troupe.crash(async () => void (await run('down')));
  const { stdout, stderr } = await run('logs', 'last', '--no-prefix');
  t.true(stdout.startsWith('ready\ngoodbye\n'), stdout);
  t.is(stderr, '');
}
