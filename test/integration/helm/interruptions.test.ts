/** Interrupts the real Helm at each of its writes. The write stays in flight until a successor has taken over. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { ClusterProcesses, whyNoCluster } from '../../harness/cluster/cluster-processes.js';
import { deadlineFor, waitFor } from '../../harness/deadlines.js';
import { chartArchive, configMapTemplate } from '../../harness/fixtures/helm-charts.js';
import { startTroupe } from '../../harness/cluster/troupe-process.js';
import { HelmNamespace, helmPath, whyNoHelm } from './helm-cluster.js';
import { releaseIn, STAMP, WriteGate } from './write-gate.js';

interface HelmProcess {
  readonly pid: number;
  readonly parent: number;
}

/** Interrupts the Helms. May return a function that resumes them once their successors have finished. */
type Fault = (helms: readonly HelmProcess[]) => Promise<(() => Promise<void>) | undefined>;

/** The number of Helms that the controller runs at once. */
const GROUP_SIZE = 4;
const HOOKS = 'pre-install,post-upgrade,pre-rollback';
const chartContent = chartArchive({
  'templates/first.yaml': configMapTemplate('first'),
  'templates/second.yaml': `{{ if eq .Values.value "one" }}${configMapTemplate('second')}{{ end }}`,
  'templates/third.yaml': `{{ if eq .Values.value "two" }}${configMapTemplate('third')}{{ end }}`,
  'templates/hook.yaml': configMapTemplate('hook', 'printf "%s %v" .Values.value .Release.IsInstall', HOOKS),
}).toString('base64');

/** Each with the values of the ConfigMaps `first`, `second`, `third` and `hook` afterwards. */
const operations = [
  {
    name: 'install',
    reason: 'Deployed',
    values: ['one', 'one', undefined, 'one true'],
    start: (ns: HelmNamespace, release: string) => ns.install(release, { chartContent, values: { value: 'one' } }),
  },
  {
    name: 'upgrade',
    reason: 'Deployed',
    values: ['two', undefined, 'two', 'two false'],
    start: (ns: HelmNamespace, release: string) => ns.change(release, { values: { value: 'two' } }),
  },
  {
    name: 'rollback',
    reason: 'RolledBack',
    values: ['one', 'one', undefined, 'one true'],
    start: (ns: HelmNamespace, release: string) => ns.rollBack(release, 1),
  },
] as const;

/** An executable for `--helm` that records the IDs of each Helm and its parent. */
function recordingHelm(t: ExecutionContext) {
  const directory = mkdtempSync(path.join(tmpdir(), 'troupe-helm-'));
  t.teardown(() => rmSync(directory, { recursive: true }));
  const [executable, log] = [path.join(directory, 'helm'), path.join(directory, 'log')];
  writeFileSync(executable, `#!/bin/sh\necho "$$ $PPID $*" >> '${log}'\nexec '${helmPath}' "$@"\n`, { mode: 0o755 });
  const latestFor = (release: string): HelmProcess => {
    const lines = readFileSync(log, 'utf8').split('\n');
    const [pid, parent] = lines.findLast((line) => line.includes(` -- ${release} `))!.split(' ');
    return { pid: Number(pid), parent: Number(parent) };
  };
  return { flags: ['--helm', executable], latestFor };
}

function isRunning({ pid }: HelmProcess): boolean {
  try {
    return !/^State:\s*Z/m.test(readFileSync(`/proc/${pid}/status`, 'utf8'));
  } catch {
    return false;
  }
}

/** Returns the writes, committed since the given versions, that came after a write of a later attempt. */
async function lateWrites(ns: HelmNamespace, since: ReadonlyMap<string, string>): Promise<string[]> {
  const late: string[] = [];
  for (const [resource, version] of since) {
    const events = await ns.send('GET', ns.path(`${resource}?watch=1&timeoutSeconds=1&resourceVersion=${version}`));
    const newest = new Map<string, number>();
    for (const line of (typeof events === 'string' ? events : JSON.stringify(events)).split('\n').filter(Boolean)) {
      const { type, object } = JSON.parse(line);
      if (type === 'ERROR') throw new Error(line);
      const [release, attempt] = [releaseIn(object.metadata.name), Number(object.metadata.annotations?.[STAMP])];
      if (type === 'DELETED' || Number.isNaN(attempt)) continue;
      if (attempt < (newest.get(release) ?? 0)) late.push(`${type} ${object.metadata.name} by attempt ${attempt}`);
      else newest.set(release, attempt);
    }
  }
  return late;
}

/** `faults` are used in turn. Each release is interrupted at the same step of each of the three operations. */
async function sweep(
  t: ExecutionContext,
  kubeconfig: string,
  latestFor: (release: string) => HelmProcess,
  faults: readonly Fault[],
) {
  t.timeout(deadlineFor(600_000));
  const ns = await HelmNamespace.create(kubeconfig, 'apps');
  const gate = await WriteGate.start(t, ns);
  const steps: number[] = [];
  for (const { start, reason } of operations) {
    gate.writes.clear();
    await ns.reaches(await start(ns, 'r0'), reason);
    steps.push(gate.writes.get('r0')!);
  }
  t.log(`writes of install, upgrade and rollback: ${steps.join(', ')}`);
  t.true(steps.every((count) => count >= 5));
  let rounds = 0;
  for (let first = 1; first <= Math.max(...steps); first += GROUP_SIZE) {
    for (const [index, { name, start, reason, values }] of operations.entries()) {
      const group = Array.from({ length: GROUP_SIZE }, (_, i) => first + i).filter(
        (step) => step <= Math.max(...steps),
      );
      const releases = group.map((step) => `r${step}`);
      const hit = group.filter((step) => step <= steps[index]!);
      const versionOf = async (resource: string) =>
        [resource, (await ns.get(resource)).metadata.resourceVersion] as const;
      const since = new Map([await versionOf('secrets'), await versionOf('configmaps')]);
      const held = hit.map((step) => gate.hold(`r${step}`, step));
      const resources: string[] = [];
      for (const step of group.toReversed()) {
        resources.unshift(await start(ns, `r${step}`));
        // An operation that has fewer steps finishes before the fault.
        if (!hit.includes(step)) await ns.reaches(resources[0]!, reason);
      }
      const passes = await Promise.all(held);
      const helms = hit.map((step) => latestFor(`r${step}`));
      const resume = helms.length > 0 ? await faults[rounds++ % faults.length]!(helms) : undefined;
      for (const resource of resources) await ns.reaches(resource, reason);
      for (const pass of passes) pass();
      await resume?.();
      await waitFor(() => !helms.some(isRunning));
      t.deepEqual(await lateWrites(ns, since), [], name);
      for (const [i, release] of releases.entries()) {
        const history = await ns.history(release);
        const found = await Promise.all(
          ['first', 'second', 'third', 'hook'].map((suffix) => ns.valueOf(`${release}-${suffix}`)),
        );
        t.deepEqual(found, [...values], `${name} of ${release}`);
        t.regex(history.join(), /^((failed|superseded),)*deployed$/, `${name} of ${release}`);
        await ns.reaches(resources[i]!, reason);
      }
      console.error(`  interrupted the ${name} at steps ${hit.join(', ') || 'none'}`);
    }
  }
}

const testUnless = (why: string | undefined, title: string, run: (t: ExecutionContext) => Promise<void>) =>
  why ? test.skip(`${title} (skipped: ${why})`, run) : test.serial(title, run);

testUnless(
  whyNoHelm,
  'when Helm is killed at any step, the release ends deployed and no late write is committed',
  async (t) => {
    const { flags, latestFor } = recordingHelm(t);
    const troupe = await startTroupe(t, { flags });
    await sweep(t, troupe.kubeconfig, latestFor, [
      async (helms) => void helms.map(({ pid }) => process.kill(pid, 'SIGKILL')),
    ]);
  },
);

testUnless(
  whyNoHelm,
  'when Troupe is killed at any step, the release ends deployed and the orphaned Helm writes nothing',
  async (t) => {
    const { flags, latestFor } = recordingHelm(t);
    const troupe = await startTroupe(t, { flags });
    const crash: Fault = async (helms) => {
      const signal = (name: string) => helms.filter(isRunning).map(({ pid }) => process.kill(pid, name));
      signal('SIGSTOP');
      t.teardown(() => void signal('SIGKILL'));
      await troupe.crash();
      return async () => void signal('SIGCONT');
    };
    await sweep(t, troupe.kubeconfig, latestFor, [crash]);
  },
);

testUnless(
  whyNoHelm ?? whyNoCluster(),
  'when the host is killed or paused at any step, another one deploys the release and its Helm alone writes',
  async (t) => {
    const { flags, latestFor } = recordingHelm(t);
    const cluster = await ClusterProcesses.start({ hosts: 2, hostFlags: flags });
    t.teardown(() => cluster.stop());
    const hostOf = (helms: readonly HelmProcess[]) => cluster.hosts.find(({ pid }) => pid === helms[0]!.parent)!;
    const kill: Fault = async (helms) => {
      const host = hostOf(helms);
      await host.stop('SIGKILL');
      return async () => {
        host.start();
        await host.prints(/ ready after/);
      };
    };
    const pause: Fault = async (helms) => {
      const host = hostOf(helms);
      host.signal('SIGSTOP');
      return async () => host.signal('SIGCONT');
    };
    await sweep(t, cluster.kubeconfig, latestFor, [kill, pause]);
  },
);
