/** Each add-on does its main job, and does it again after a power failure of the control plane. */
import { Progress } from '../../../../server/process/progress.js';
import type { LabRuntime } from '../../../../tools/lab/lab-machine.js';
import { reportSkip, selectParts } from '../../runner/parts.js';
import type { StandInImage } from '../../../harness/lab/stand-in-images.js';
import { AddonLab } from '../../../harness/addons/addon-lab.js';
import { readAuditErrors } from './audit-errors.js';
import { type AddonScenario, NotObtainable } from './scenario.js';

/** The files in addons/. Those of a runtime share a lab. */
const ADDONS: Readonly<Record<LabRuntime, string>> = {
  docker: 'cert-manager cloudnative-pg flux keda kube-state-metrics metrics-server velero kyverno',
  containerd:
    'argo-cd argo-workflows coredns external-dns external-secrets ingress-nginx istio metallb prometheus-operator strimzi traefik vault',
};
/** Scenarios mostly wait, so several run at a time. */
const CONCURRENCY = 4;

type Addon = AddonScenario & { readonly name: string; readonly images: readonly StandInImage[] };

const progress = new Progress();
const failed = new Set<string>();

async function obtain(name: string): Promise<Addon[]> {
  const { scenario }: { scenario: AddonScenario } = await import(`./addons/${name}.js`);
  try {
    return [{ ...scenario, name, images: await scenario.obtain(progress) }];
  } catch (error) {
    if (error instanceof NotObtainable) reportSkip(name, `${name} did not run: ${error.message}`);
    else {
      failed.add(name);
      progress.print(`${name}: failed to obtain its programs: ${(error as Error).message}`);
    }
    return [];
  }
}

/** An add-on that fails drops out, and the others go on. */
async function forEach(lab: AddonLab, addons: readonly Addon[], title: string, work: (addon: Addon) => Promise<void>) {
  const take = async (queue: Iterable<Addon>): Promise<void> => {
    for (const addon of queue) {
      try {
        if (!failed.has(addon.name)) await progress.step(`${addon.name}: ${title}`, () => work(addon));
      } catch (error) {
        failed.add(addon.name);
        const { stdout } = await lab.k.run('get pods -A -o wide');
        progress.print(`${addon.name}: ${title} failed: ${(error as Error).stack}\n${stdout}`);
      }
    }
  };
  const shared = addons.filter(({ runsAlone }) => !runsAlone).values();
  await Promise.all(Array.from({ length: CONCURRENCY }, () => take(shared)));
  await take(addons.filter(({ runsAlone }) => runsAlone));
}

async function reviewAuditLog(lab: AddonLab, addons: readonly Addon[], offAtMs: number): Promise<void> {
  // The scenarios check kubectl's errors themselves.
  // After the power failure, the API returns 503 until a host has reloaded the resource type.
  const recovering = / 503 .*: the store was restarted or restored/;
  // Programs look for the headers of API Priority and Fairness there. Kubernetes' default roles refuse it too.
  const ping = / 403 head \/livez\/ping:/;
  const expected = [/^kubectl\b/, recovering, ping, ...addons.flatMap(({ expectedErrors = [] }) => expectedErrors)];
  progress.print('Errors in the audit log, by User-Agent:');
  for (const { line, count, lastMessage, isRoutine } of await readAuditErrors(lab.auditLog, offAtMs)) {
    const isExpected = isRoutine || expected.some((pattern) => pattern.test(`${line}: ${lastMessage}`));
    const cause = isRoutine ? '' : `: ${lastMessage.replaceAll('\n', ' ').slice(0, 240)}`;
    progress.print(`${String(count).padStart(6)} ${isExpected ? '' : 'UNEXPECTED '}${line}${cause}`);
    if (!isExpected) failed.add(`the audit log of the lab with ${lab.runtime}`);
  }
}

async function check(lab: AddonLab, addons: readonly Addon[]): Promise<void> {
  const use = (round: number) => (addon: Addon) => lab.inNamespace(`${addon.name}-${round}`, (k) => addon.use(k, lab));
  await progress.step('Loading images', () => lab.load(addons.flatMap(({ images }) => images)));
  await forEach(lab, addons, 'installation', (addon) => addon.install(lab));
  await forEach(lab, addons, 'main job', use(1));
  let offAtMs = 0;
  const noteTime = async () => (offAtMs = Date.now());
  await progress.step('Cutting the power of the control plane', () => lab.powerCycle(lab.control, noteTime));
  await forEach(lab, addons, 'main job after the restart', use(2));
  await forEach(
    lab,
    addons.filter((addon) => 'finish' in addon),
    'last part',
    (addon) => addon.finish!(lab),
  );
  await reviewAuditLog(lab, addons, offAtMs);
  for (const { name } of addons) progress.print(`${name} ${failed.has(name) ? 'failed' : 'passed'} on ${lab.runtime}`);
}

const known = Object.entries(ADDONS).flatMap(([runtime, names]) => [runtime, ...names.split(' ')]);
const selected = selectParts(known, process.argv.slice(2));
for (const runtime of ['docker', 'containerd'] as const) {
  const addons: Addon[] = [];
  for (const name of ADDONS[runtime].split(' '))
    if (selected.includes(runtime) || selected.includes(name)) addons.push(...(await obtain(name)));
  if (addons.length === 0) continue;
  const lab = await AddonLab.start(runtime, progress);
  try {
    await check(lab, addons);
  } finally {
    await lab.stop();
  }
}
if (failed.size > 0) {
  progress.print(`Failed: ${[...failed].join(', ')}`);
  process.exitCode = 1;
}
