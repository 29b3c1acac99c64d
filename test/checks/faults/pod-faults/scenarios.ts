/** What the faults promise. The namespace `other` has pods with the same names and labels as the targets. */
import assert from 'node:assert/strict';
import { availableParallelism } from 'node:os';
import { FAULT_CONDITION } from '../../../../schemas/messages/chaos.js';
import type { Pod } from '../../../../schemas/meta/object.js';
import { until, waitFor } from '../../../harness/deadlines.js';
import { assertExit, type FaultLab, IMAGE } from './fault-lab.js';

const PINGS = 60;

async function countReplies({ k }: FaultLab, { metadata }: Pod, to: Pod): Promise<number> {
  const line = `exec ${metadata.name} -- ping -q -c ${PINGS} -i 0.01 -W 1 ${to.status!.podIP}`;
  const { stdout, stderr } = await k.in(metadata.namespace!).run(line);
  return Number(/(\d+) packets received/.exec(stdout)?.[1] ?? assert.fail(stdout + stderr));
}

export async function effects(lab: FaultLab): Promise<void> {
  const [targets, others] = await Promise.all([lab.deploy('default', 'a'), lab.deploy('other', 'a')]);
  const cases: readonly (readonly [fault: string, repliesMin: number, repliesMax: number])[] = [
    ['isolate pods app=a', 0, 0],
    ['drop-packets pods app=a --rate 0.5', 8, PINGS - 8],
    ['freeze pods app=a', PINGS, PINGS], // The kernel still replies.
  ];
  for (const [fault, min, max] of cases) {
    const command = await lab.inject(`${fault} --for 10m`);
    const replies = await Promise.all(others.flatMap((from) => targets.map((to) => countReplies(lab, from, to))));
    assert.ok(Math.min(...replies) >= min && Math.max(...replies) <= max, `${fault}: ${replies.join()} replies`);
    if (min === max) assert.equal(await lab.countServing(targets), 0, fault);
    if (max === 0)
      await Promise.all([0, 1].map((n) => lab.k.fails(`get --raw /api/v1/namespaces/default/pods/a-${n}:8080/proxy/`)));
    assert.equal(await lab.countServing(others), 2, `${fault}: the other namespace serves`);
    assert.equal(await countReplies(lab, others[0]!, others[1]!), PINGS, `${fault}: the other namespace loses nothing`);
    command.child.kill('SIGINT');
    await assertExit(command, 130, /INTERRUPTED/);
    assert.equal(await lab.countServing(targets), 2, `${fault}: Ctrl-C ends it`);
  }
  assert.match(await lab.k.ok('get events'), /FaultInjected/);
  await assertExit(lab.run('freeze pods a-* --for 3s', 'drop-packets pod a-* --rate 0.1 --for 1s'), 0, /^passed/m);
  await assertExit(lab.run('freeze pod a-0 --for 10m', 'freeze pods a-* --for 10m'), 1, /FAILED: .*already frozen/);
  assert.equal(await lab.countServing(targets), 2, 'a fault that only some pods got is ended');
  await lab.deploy('default', 'host', { pod: { hostNetwork: true } });
  await assertExit(lab.run('isolate pods app=host --for 10m'), 1, /FAILED: .*hostNetwork/);
}

/** Waits until `troupe chaos status` lists exactly these faults. */
async function waitUntilListed(lab: FaultLab, ...expected: readonly string[]): Promise<void> {
  const list = async () => {
    const { stdout } = await lab.shell('troupe chaos status').ended;
    return Array.from(stdout.matchAll(/^default +(\S+) +(.+?) +\S+$/gm), ([, pod, fault]) => `${pod} ${fault}`).sort();
  };
  await until(list, (listed) => listed.join() === expected.join());
}

export async function commands(lab: FaultLab): Promise<void> {
  const pods = await lab.deploy('default', 'single');
  const chaos = (line: string, output: RegExp) => assertExit(lab.shell(`troupe chaos ${line}`), 0, output);
  await chaos('isolate pod/single-0 --for 10m', /^applied to default\/single-0\nThe fault expires/);
  await chaos('freeze pods -l app=single -n default --for 10m', /single-1\nThe fault expires/);
  assert.equal(await lab.countServing(pods), 0, 'the faults outlast their commands');
  await waitUntilListed(lab, 'single-0 frozen', 'single-0 isolated', 'single-1 frozen');
  await chaos('calm', /single-0: ended isolate/);
  assert.equal(await lab.countServing(pods), 2, 'calm ends them');
  await waitUntilListed(lab);
  const { stdout, stderr } = await lab.shell('troupe chaos latency pods -l app=single --by 200ms --for 2s').ended;
  assert.match(stdout + stderr, /^applied to|kernel lacks netem/);
  await chaos('drop-packets pod/single-1 --rate 0.2 --for 2s', /^applied to/);
  await waitFor(async () => !(await lab.k.ok('get pods -o json')).includes(FAULT_CONDITION), 'the conditions to go');
}

export async function lifecycle(lab: FaultLab): Promise<void> {
  const livenessProbe = { exec: { command: ['true'] }, periodSeconds: 2, timeoutSeconds: 10, failureThreshold: 2 };
  const [probed] = await Promise.all([
    lab.deploy('default', 'probed', { container: { livenessProbe } }),
    lab.deploy('default', 'deleted', { pod: { terminationGracePeriodSeconds: 600 } }),
  ]);
  const faults = ['freeze pods app=probed', 'freeze pods app=deleted', 'isolate pods app=deleted'];
  const command = await lab.inject(...faults.map((fault) => `${fault} --for 10m`));
  await lab.k.ok('delete pods -l app=deleted');
  assert.equal(await lab.countServing(await lab.deploy('default', 'deleted')), 2, 'a replacement has no fault');
  await lab.k.ok('wait --for=jsonpath={.status.containerStatuses[0].restartCount}=1 pods -l app=probed');
  await waitFor(async () => (await lab.countServing(probed)) === 2, 'a liveness probe to cure a freeze');
  command.child.kill('SIGINT');
  await assertExit(command, 130, /INTERRUPTED/);
  await lab.k.ok('delete pods -l app=probed');
}

/** Adds as many debug containers to frozen pods as an agent lets Docker start at a time. */
export async function debugging(lab: FaultLab): Promise<void> {
  const ephemeralContainers = Array.from({ length: Math.max(4, availableParallelism()) }, (_, index) => ({
    name: `debug-${index}`,
    image: IMAGE,
    command: ['true'],
  }));
  const patch = JSON.stringify({ spec: { ephemeralContainers } });
  const pods = await lab.deploy('default', 'debugged');
  const command = await lab.inject('freeze pods app=debugged --for 10m');
  for (const { name } of pods.map(({ metadata }) => metadata)) {
    await assertExit(lab.shell(`kubectl exec ${name} -- true 2>&1`), 1, /has frozen it/);
    await lab.k.ok(`logs ${name}`);
    await assertExit(
      lab.shell(`kubectl patch pod ${name} --subresource ephemeralcontainers -p '${patch}'`),
      0,
      /patched/,
    );
  }
  assert.equal(await lab.countServing(await lab.deploy('other', 'debugged')), 2, 'the other namespace starts pods');
  assert.equal(await lab.countServing(pods), 0, 'the pods stay frozen');
  command.child.kill('SIGINT');
  await assertExit(command, 130, /INTERRUPTED/);
  for (const index of ephemeralContainers.keys()) {
    const reason = `{.status.ephemeralContainerStatuses[${index}].state.terminated.reason}`;
    await lab.k.ok(`wait --for=jsonpath=${reason}=Completed pods -l app=debugged`);
  }
}

/** Prints the PIDs of the machine's agent, of the loop that restarts it, and of the freezers. */
const FIND_PROCESSES = `busybox ps -o pid,ppid,args | awk '
  /[m]ain.js node |[t]roupe node/ { agent = $1 " " $2 } /[t]roupe-freezer/ { freezers = freezers " " $1 }
  END { print agent freezers }'`;

export async function expiry(lab: FaultLab): Promise<void> {
  const onMachines = (script: string) =>
    Promise.all(lab.machines.map((machine) => assertExit(lab.shell(script, machine), 0, /^/)));
  const deploy = async (namespace: string) =>
    (await Promise.all(['a', 'b', 'c'].map((app) => lab.deploy(namespace, app)))).flat();
  const [targets, others] = [await deploy('default'), await deploy('other')];
  const countServing = () => lab.countServing(targets);

  await lab.deploy('default', 'gone');
  const witnessOfGone = await lab.inject('freeze pods app=gone --for 10m');
  const witness = await lab.inject('freeze pods app=a --for 10m', 'isolate pods app=b --for 10m');
  await onMachines(`set -- $(${FIND_PROCESSES}); kill -STOP $1; agent=$1; shift 2; kill -9 $* $agent`);
  await waitFor(async () => (await countServing()) === 4, 'the next agents to thaw what the killed freezers left');
  for (const pod of ['b-0', 'b-1'])
    await until(
      () => lab.k.run(`exec ${pod} -- true`),
      ({ code }) => code === 0,
    );
  await waitUntilListed(lab, 'b-0 isolated', 'b-1 isolated');
  witness.child.kill('SIGINT');
  await assertExit(witness, 1, /FAILED: .*may have restarted/);
  assert.equal(await countServing(), 6, "the next agents end the last ones' network faults on request");
  await lab.k.ok('delete pods -l app=gone');
  witnessOfGone.child.kill('SIGINT');
  await assertExit(witnessOfGone, 1, /FAILED: .*may have restarted/);

  const faults = ['isolate pods app=a', 'drop-packets pods app=b --rate 1', 'freeze pods app=c'];
  const command = await lab.inject(...faults.map((fault) => `${fault} --for 25s`));
  const startedMs = performance.now();
  await command.stop('SIGKILL');
  assert.equal(await countServing(), 0, 'the faults outlast the command');
  await onMachines(`set -- $(${FIND_PROCESSES}); echo $2 > /run/agent-loop; kill -STOP $2; kill -9 $1`);
  assert.equal(await countServing(), 2, 'a freeze ends with the agent, and network faults outlast it');
  assert.equal(await lab.countServing(others), 6, 'the other namespace serves');
  await waitFor(async () => (await countServing()) === 6, 'the faults to expire');
  process.stdout.write(`Faults of 25 s were over after ${((performance.now() - startedMs) / 1_000).toFixed(1)} s.\n`);
  await onMachines(`[ -z "$(${FIND_PROCESSES})" ]; kill -CONT $(cat /run/agent-loop)`);
}
