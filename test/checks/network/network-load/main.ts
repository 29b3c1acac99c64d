/**
 * `npm run check -- network-load` sends 1,000 connections per second through a Service on a lab of three machines,
 * while pods are replaced, agents and their drivers are killed, and a machine is partitioned. Only connections to
 * unreachable pods may fail, and terminating or partitioned pods must soon get no new ones.
 * `-- pods drivers agents both cut-off address` selects scenarios. TROUPE_LOAD_PER_SECOND sets the rate, and
 * TROUPE_LOAD_SECONDS the duration of each scenario.
 */
import { setTimeout as pause } from 'node:timers/promises';
import Docker from 'dockerode';
import type { Lab } from '../../../../tools/lab/lab.js';
import type { Progress } from '../../../../server/process/progress.js';
import { selectParts } from '../../runner/parts.js';
import { checkInLab } from '../../../harness/lab/check-in-lab.js';
import { ensureTestImage } from '../../../harness/cluster/images.js';
import { KubectlSession } from '../../../harness/cluster/kubectl-session.js';
import { Clients } from './clients.js';
import { connectionsFrom, killAgent, killDriver, plug } from '../../../harness/lab/lab-faults.js';
import { movingAddress } from './moving-address.js';
import { clientAt, service, web } from './objects.js';
import { CUT_OFF_MS, type Terms, verdictOn } from './verdict.js';

const PER_SECOND = Number(process.env['TROUPE_LOAD_PER_SECOND'] ?? 1_000);
const PART_MS = Number(process.env['TROUPE_LOAD_SECONDS'] ?? 45) * 1_000;
/** How long a pod may receive connections after SIGTERM. */
const LATE_MS = 200;
/** How long a load balancer address may be unavailable after its node is partitioned. */
const MOVED_MS = 35_000;
/** Maximum number of failed connections to print. */
const SHOWN_MAX = 3;
const PARTS = ['pods', 'drivers', 'agents', 'both', 'cut-off', 'address'] as const;

const names = selectParts(PARTS, process.argv.slice(2));

await checkInLab(3, async (lab, progress) => {
  const clients = new Clients();
  try {
    return await underLoad(lab, clients, progress);
  } finally {
    clients.end();
  }
});

async function underLoad(lab: Lab, clients: Clients, progress: Progress): Promise<boolean> {
  const k = new KubectlSession(lab.kubeconfig, 'default');
  const [first, second, third] = lab.machines;
  await Promise.all(lab.machines.map(({ docker }) => ensureTestImage(new Docker(docker))));
  const askers = [first!, third!];
  await k.apply(web, service, ...askers.map(({ plan }) => clientAt(plan.name)));
  await k.ok('rollout status deployment/web --timeout=120s');
  await k.ok('wait --for=condition=Ready pod --all --timeout=60s');
  const { clusterIP } = (await k.get('service web')).spec;
  for (const machine of askers)
    await clients.start(machine, `client-of-${machine.plan.name}`, clusterIP, PER_SECOND / askers.length);
  await pause(3_000);
  clients.take(); // Discard the warm-up results.

  const deletePods = async () => {
    const { items } = await k.get('pods -l app=web --field-selector=status.phase=Running');
    const living = items.filter(({ metadata }: { metadata: object }) => !('deletionTimestamp' in metadata));
    if (living.length > 0) await k.ok(`delete pod ${living[Date.now() % living.length].metadata.name} --wait=false`);
  };
  const killOne = async () => killAgent(lab.machines[Math.floor(Date.now() / 1_000) % 3]!);
  const parts: Readonly<Record<(typeof PARTS)[number], () => Promise<boolean>>> = {
    pods: () => during('pods are replaced', 1_500, deletePods, LATE_MS),
    drivers: killDrivers,
    agents: () => during('agents are killed', 4_000, killOne),
    both: () =>
      during('pods are replaced and agents are killed', 3_000, () => Promise.all([deletePods(), killOne()]), LATE_MS),
    'cut-off': cutOff,
    address: moveAddress,
  };
  const results: boolean[] = [];
  for (const name of PARTS) if (names.includes(name)) results.push(await parts[name]());
  return results.every(Boolean);

  async function during(what: string, everyMs: number, act: () => Promise<unknown>, lateMax?: number) {
    for (const end = Date.now() + PART_MS; Date.now() < end; await pause(everyMs)) await act();
    await pause(5_000);
    return tell(what, { lateMax });
  }

  /** The driver is used only when rules change, so pods are replaced at the same time. */
  async function killDrivers(): Promise<boolean> {
    let kills = 0;
    const act = async () => {
      await deletePods();
      kills += lab.machines.filter((machine) => killDriver(machine)).length;
    };
    const hasPassed = await during('drivers are killed', 1_500, act, LATE_MS);
    progress.print(`  ${kills} drivers were killed`);
    return hasPassed && kills > 0;
  }

  async function moveAddress(): Promise<boolean> {
    const { awayMs, hadTwo, now } = await movingAddress(lab, k);
    const hasPassed = awayMs <= MOVED_MS && !hadTwo;
    const who = hadTwo ? 'while the partitioned machine still held it' : 'and only one machine held it';
    progress.print(
      `${hasPassed ? '✓' : '✗'} the load balancer address responded again after ${awayMs} ms, at ${now}, ${who}`,
    );
    return hasPassed;
  }

  async function cutOff(): Promise<boolean> {
    plug(lab, second!, 'down');
    const cutAt = Date.now();
    await pause(Math.max(PART_MS, CUT_OFF_MS + 10_000));
    plug(lab, second!, 'up');
    await pause(15_000);
    return tell('a machine is partitioned', { cutAt });
  }

  function tell(what: string, terms: Terms): boolean {
    const { isValid: hasPassed, bad, lines } = verdictOn(clients.take(), terms);
    progress.print([`${hasPassed ? '✓' : '✗'} ${what}: ${lines[0]}`, ...lines.slice(1)].join('\n  '));
    for (const { why, port = 0 } of bad.slice(-SHOWN_MAX))
      progress.print(`  ${why} at port ${port}; matching connections on the machines:\n${connectionsFrom(lab, port)}`);
    return hasPassed;
  }
}
