/**
 * `npm run check -- quiet-traffic` sends requests through an Ingress and a Gateway while their workloads are rolled
 * out, scaled and drained. No problem about traffic may appear. Then a real fault must raise one within a minute, which
 * shows that the silence meant something. TROUPE_QUIET_MINUTES sets the duration.
 */
import { setTimeout as pause } from 'node:timers/promises';
import Docker from 'dockerode';
import type { Problem, ProblemList } from '../../../../schemas/problems/problem.js';
import type { Progress } from '../../../../server/process/progress.js';
import type { Lab } from '../../../../tools/lab/lab.js';
import { ensureTestImage } from '../../../harness/cluster/images.js';
import { KubectlSession } from '../../../harness/cluster/kubectl-session.js';
import { checkInLab } from '../../../harness/lab/check-in-lab.js';
import { RequestLoad } from '../../../harness/lab/request-load.js';
import { APPLICATIONS, hostOf, objects, PORT } from './objects.js';

const DURATION_MS = Number(process.env['TROUPE_QUIET_MINUTES'] ?? 30) * 60_000;
const POLL_MS = 1_000;
/** Longer than every grace period. */
const IDLE_MS = 50_000;
const NOTICED_MS = 60_000;
const ABOUT_TRAFFIC = /^(Route|Service|Ingress)/;

await checkInLab(2, async (lab, progress) => {
  const k = new KubectlSession(lab.kubeconfig, 'default');
  await Promise.all(lab.machines.map(({ docker }) => ensureTestImage(new Docker(docker))));
  await k.apply(...objects);
  await awaitRollouts(k);
  const targets = lab.machines.flatMap(({ plan: { address } }) =>
    APPLICATIONS.map((name) => ({ name, address, port: 80, host: hostOf(name), path: '/', deadlineMs: 10_000 })),
  );
  const load = new RequestLoad(lab.network.pid, targets);
  try {
    return (await staysQuiet(lab, k, load, progress)) && (await noticesFault(k, progress));
  } finally {
    load.stop();
  }
});

async function awaitRollouts(k: KubectlSession): Promise<void> {
  for (const name of APPLICATIONS) await k.ok(`rollout status deployment/${name} --timeout=180s`);
}

async function listTrafficProblems(k: KubectlSession): Promise<Problem[]> {
  const { problems } = JSON.parse(await k.ok('get --raw /troupe/v1/problems?logLines=0')) as ProblemList;
  return problems.filter(({ reason }) => ABOUT_TRAFFIC.test(reason));
}

const describe = ({ owner, reason, cause }: Problem): string => `${owner.kind} ${owner.name}: ${reason}: ${cause}`;

async function changeWorkloads(k: KubectlSession, node: string): Promise<void> {
  const change = async (line: string): Promise<void> => {
    await k.ok(line);
    await awaitRollouts(k);
  };
  await change('rollout restart deployment');
  await change('scale deployment --all --replicas=3');
  await change('scale deployment --all --replicas=0');
  await pause(IDLE_MS);
  await change('scale deployment --all --replicas=1');
  await change('rollout restart deployment');
  await change('scale deployment --all --replicas=2');
  await change(`drain ${node} --ignore-daemonsets --timeout=180s`);
  await change(`uncordon ${node}`);
}

async function staysQuiet(lab: Lab, k: KubectlSession, load: RequestLoad, progress: Progress): Promise<boolean> {
  const raised = new Set<string>();
  let [rounds, searches, isChanging] = [0, 0, true];
  async function change(): Promise<void> {
    for (const endMs = Date.now() + DURATION_MS; rounds === 0 || Date.now() < endMs; rounds++)
      await changeWorkloads(k, lab.machines[rounds % lab.machines.length]!.plan.name);
    await pause(IDLE_MS);
  }
  async function watch(): Promise<void> {
    for (; isChanging; searches++) {
      for (const problem of await listTrafficProblems(k)) raised.add(describe(problem));
      await pause(POLL_MS);
    }
  }
  await Promise.all([change().finally(() => (isChanging = false)), watch()]);
  const requests = await load.requests();
  const answered = requests.filter(({ isOk }) => isOk);
  const isLoaded = APPLICATIONS.every((name) => answered.some(({ target }) => target === name));
  const hasPassed = isLoaded && raised.size === 0;
  const counts = `${rounds} rounds, ${answered.length} of ${requests.length} requests answered, ${searches} searches`;
  progress.print([`${hasPassed ? '✓' : '✗'} ${counts}: ${raised.size} false problems`, ...raised].join('\n  '));
  return hasPassed;
}

async function noticesFault(k: KubectlSession, progress: Progress): Promise<boolean> {
  async function setTargetPort(targetPort: number, outcome: string, expected: readonly string[]): Promise<boolean> {
    const patch = JSON.stringify({ spec: { ports: [{ port: 80, targetPort }] } });
    await k.ok(['patch', 'service', ...APPLICATIONS, '-p', patch]);
    const startMs = Date.now();
    let found: string[];
    do {
      await pause(POLL_MS);
      found = (await listTrafficProblems(k)).map(({ owner, reason }) => `${owner.name} ${reason}`).sort();
    } while (found.join() !== expected.join() && Date.now() - startMs < NOTICED_MS);
    const hasPassed = found.join() === expected.join();
    const seconds = Math.round((Date.now() - startMs) / 1_000);
    progress.print(`${hasPassed ? '✓' : '✗'} ${outcome} after ${seconds} s: ${found.join(', ') || 'no problem'}`);
    return hasPassed;
  }
  const failing = APPLICATIONS.map((name) => `${name} RouteFailing`).sort();
  return (await setTargetPort(PORT + 1, 'a wrong targetPort', failing)) && setTargetPort(PORT, 'its correction', []);
}
