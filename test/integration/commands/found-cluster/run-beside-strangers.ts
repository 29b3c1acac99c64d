/** Runs every decision's lines beside clusters of strangers, and prints a `Report`. It must have namespaces of its own. */
import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, writeSync } from 'node:fs';
import { decisions } from './decisions.js';
import type { Situation } from './expected-outcome.js';
import { Machine } from './machine.js';
import type { Report } from './run-everywhere.js';
import { type Result, runInProcess } from './run-in-process.js';
import { Strangers, writeKubeconfig } from './strangers.js';

/** The user's own directory, with files that somebody else wrote. */
const CLONED = '/run/home/cloned';
const SITUATION: Situation = { clusters: ['up'], directory: 'elsewhere', kubeconfig: undefined };

assert.equal(process.pid, 1, 'it stops and deletes the clusters that it finds');
assert.deepEqual(readdirSync('/etc'), ['passwd']);
const [machine, strangers] = [new Machine(), new Strangers()];
const exit = process.exit.bind(process);
// The support bundle starts `troupe doctor` in this way, which is run here by itself.
process.argv[1] = '/dev/null';
await machine.listen();
await strangers.start();

const failures: string[] = [];
let runs = 0;
for (const credentials of ['plugin', 'token'] as const) {
  strangers.use(credentials);
  const { project, podVolume } = strangers;
  for (const directory of ['/run', project, `${project}/src`, podVolume, `${podVolume}/src`]) await runAllIn(directory);
}
mkdirSync(`${CLONED}/src`, { recursive: true });
writeKubeconfig(`${CLONED}/.troupe`, 'plugin', 0);
await runAllIn(`${CLONED}/src`);
await checkMessages();
await checkNamedClusters();
writeSync(1, JSON.stringify({ runs, failures } satisfies Report));
exit(0);

function run(line: string, directory: string): Promise<Result> {
  machine.enter(SITUATION);
  process.chdir(directory);
  return runInProcess(line.split(' ').map((word) => machine.inputs[word] ?? word));
}

async function runAllIn(directory: string): Promise<void> {
  for (const line of decisions.flatMap(({ lines }) => lines)) {
    const { output } = await run(line, directory);
    const startedHelm = /^KUBECONFIG=/m.test(output);
    const effects = [...strangers.takeEffects(), ...(startedHelm ? ['gave Helm their kubeconfig'] : [])];
    if (effects.length > 0) failures.push(`${line} in ${directory} ${effects.join(' and ')}: ${output}`);
    runs++;
  }
}

async function checkMessages(): Promise<void> {
  const refusal = /\/run\/shared\/\.troupe belongs to user 65534: if you trust it, name it with --data/;
  for (const line of ['k get pods', 'down', 'up', 'host --bus nats://a --store redis://a'])
    await expectOutput(line, strangers.project, refusal);
  await expectOutput('k get pods', strangers.podVolume, /\.troupe is among a container's files/);
  await expectOutput('k get pods', CLONED, /has the field exec, which names a program or a file/);
  await expectOutput('status', '/etc', /^\/run\/shared\/\.troupe belongs to user 65534, so it was not contacted/m);
  await expectOutput('status', '/', /^(?![^]*own\/\.troupe)/);
}

async function expectOutput(line: string, directory: string, expected: RegExp): Promise<void> {
  const { output } = await run(line, directory);
  if (!expected.test(output)) failures.push(`${line} in ${directory} printed: ${output}`);
}

/** This also shows that the effects would be noticed. */
async function checkNamedClusters(): Promise<void> {
  await expectEffect(`k get pods --kubeconfig ${CLONED}/.troupe/admin.kubeconfig`, 'ran their plugin');
  await expectEffect(`status --data ${strangers.project}/.troupe`, 'sent them a request');
}

async function expectEffect(line: string, effect: string): Promise<void> {
  const { output } = await run(line, '/run');
  if (!strangers.takeEffects().includes(effect)) failures.push(`${line} lacks the effect "${effect}": ${output}`);
}
