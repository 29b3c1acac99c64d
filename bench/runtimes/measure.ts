/** `measure.js docker|containerd DIRECTORY`: runs in a machine's namespaces, and prints its Measurements as JSON. */
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { Limiter } from '../../runtime/process/limiter.js';
import { noUpstream, runTroupe } from '../../test/harness/cluster/troupe-process.js';
import { memoryOf } from '../harness/process-facts.js';
import { TroupeServer } from '../harness/troupe-server.js';
import { H2Connection } from '../load/h2-connection.js';
import { PodCounter } from '../load/pod-counter.js';
import { post, remove } from '../load/request.js';
import { bareContainerd, bareDocker, IMAGE, importImage } from './bare-runtimes.js';

/** PSS in MB. `runtime` includes its shims, but not the containers. */
interface Memory {
  readonly troupe: number;
  readonly runtime: number;
}

interface Run {
  readonly ms: number;
  readonly memory?: Memory | undefined;
}

export interface Measurements {
  readonly idle: Memory;
  readonly one: readonly { readonly ours: number; readonly bare: number }[];
  readonly many: { readonly count: number; readonly ours: Run; readonly bare: Run };
}

const [runtime, data] = process.argv.slice(2) as ['docker' | 'containerd', string];
const rounds = Number(process.env['BENCH_ROUNDS'] ?? 11);
const count = Number(process.env['BENCH_PODS'] ?? 100);
/** V8 and Go return unused memory within two minutes. */
const settleMs = Number(process.env['BENCH_SETTLE_MS'] ?? 130_000);
/** The runtimes get no faster with more. */
const BARE_IN_FLIGHT = 8;
const PODS = '/api/v1/namespaces/default/pods';

const troupe = await TroupeServer.start({ runtime, data, upFlags: noUpstream });
await importImage(data);
const connection = await H2Connection.open(troupe.target);
const counter = new PodCounter(connection);

/** Returns the PSS of one of this machine's daemons or shims, and 0 for any other process. */
function runtimeMb(pid: string): number {
  try {
    const isHere = readlinkSync(`/proc/${pid}/ns/mnt`) === readlinkSync('/proc/self/ns/mnt');
    return isHere && /^(dockerd|containerd)/.test(readFileSync(`/proc/${pid}/comm`, 'utf8'))
      ? memoryOf(Number(pid)).pssMb
      : 0;
  } catch {
    return 0;
  }
}

async function settledMemory(): Promise<Memory> {
  process.stderr.write(`measuring memory in ${settleMs / 1_000} s\n`);
  await pause(settleMs);
  const pids = readdirSync('/proc').filter((name) => /^\d+$/.test(name));
  return { troupe: memoryOf(troupe.pid).pssMb, runtime: pids.reduce((sum, pid) => sum + runtimeMb(pid), 0) };
}

let serial = 0;

async function ours(pods: number): Promise<Run> {
  const names = Array.from({ length: pods }, () => `pod-${serial++}`);
  const spec = {
    terminationGracePeriodSeconds: 1,
    automountServiceAccountToken: false,
    containers: [{ name: 'main', image: IMAGE }],
  };
  const startedAt = performance.now();
  await Promise.all(
    names.map((name) => post(connection, PODS, { apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec })),
  );
  await counter.until(pods);
  const run = { ms: performance.now() - startedAt, memory: pods > 1 ? await settledMemory() : undefined };
  await Promise.all(names.map((name) => remove(connection, `${PODS}/${name}`)));
  // The next measurement must not compete with the removal.
  while (readdirSync(`${data}/pods`).length > 0) await pause(100);
  await counter.until(0);
  await pause(500);
  return run;
}

const idle = await settledMemory();
await ours(1); // Builds the sandbox image.
const startPod = runtime === 'docker' ? bareDocker() : await bareContainerd(data);

async function bare(pods: number): Promise<Run> {
  const [limiter, startedAt] = [new Limiter(BARE_IN_FLIGHT), performance.now()];
  const removals = await Promise.all(Array.from({ length: pods }, () => limiter.run(startPod)));
  const run = { ms: performance.now() - startedAt, memory: pods > 1 ? await settledMemory() : undefined };
  await Promise.all(removals.map((removal) => limiter.run(removal)));
  await pause(500);
  return run;
}

const one: { ours: number; bare: number }[] = [];
for (let round = 1; round <= rounds; round++) {
  one.push({ bare: (await bare(1)).ms, ours: (await ours(1)).ms });
  process.stderr.write(`one pod, round ${round}\n`);
}
process.stderr.write(`${count} pods\n`);
const measurements: Measurements = { idle, one, many: { count, bare: await bare(count), ours: await ours(count) } };
connection.close();
await troupe.stop();
await runTroupe(['down', '--purge', '--data', data]);
process.stdout.write(JSON.stringify(measurements), () => process.exit());
