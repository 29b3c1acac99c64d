/** Soaks one setup. main.ts starts it beside its engine, with the setup, the minutes and the seconds per round. */
import { readFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import Docker from 'dockerode';
import { ClusterClient } from '../../../../client/cluster-client.js';
import { ClusterProcesses } from '../../../harness/cluster/cluster-processes.js';
import { ensureTestImage } from '../../../harness/cluster/images.js';
import { removeTroupe, startTroupe, troupeEntryPoint } from '../../../harness/cluster/troupe-process.js';
import { churnRound } from './churn-round.js';
import { compareSamples, type Sample } from './compare-samples.js';
import { assertEventsExpire, type Processes, takeSample } from './take-sample.js';

const [setup, minutes, roundMs] = [process.argv[2], Number(process.argv[3]), Number(process.argv[4]) * 1_000];
const GROWTH_MAX = 0.1;
const LATE_MEMORY_GROWTH_MAX = 0.03;
/** A sample costs two garbage collections in each process. */
const SAMPLES_MAX = 60;
const print = (line: string) => process.stdout.write(`${setup}: ${line}\n`);
const cleanups: (() => unknown)[] = [];
const interruption = new AbortController();
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => interruption.abort());

async function start(): Promise<{ kubeconfig: string; processes: Processes }> {
  const flags = readFileSync(new URL('../../../../../cli/node-flags', import.meta.url), 'utf8')
    .trim()
    .split(' ');
  const execArgv = [
    ...flags,
    '--expose-gc',
    `--import=${import.meta.resolve('../../../harness/cluster/heap-probe.js')}`,
  ];
  await ensureTestImage(new Docker());
  if (setup === 'embedded') {
    const up = await startTroupe(undefined, { runtime: 'docker', as: { program: [...execArgv, troupeEntryPoint] } });
    cleanups.push(() => removeTroupe(up));
    return { kubeconfig: up.kubeconfig, processes: { up } };
  }
  const cluster = await ClusterProcesses.start({ runtime: 'docker', execArgv });
  cleanups.push(() => cluster.stop());
  const { kubeconfig, hosts, gateway, nodes } = cluster;
  return { kubeconfig, processes: { 'host-1': hosts[0]!, 'host-2': hosts[1]!, gateway, node: nodes[0]! } };
}

function keepRetainedMemory({ minute, figures }: Sample): Sample {
  return {
    minute,
    figures: Object.fromEntries(Object.entries(figures).filter(([name]) => name.startsWith('retained'))),
  };
}

async function soak(): Promise<boolean> {
  const { kubeconfig, processes } = await start();
  const client = await ClusterClient.connect({ kubeconfig }, { isDirect: true, onWarning: undefined });
  cleanups.unshift(() => client.close());
  const startedMs = performance.now();
  const minuteNow = () => (performance.now() - startedMs) / 60_000;
  const samples: Sample[] = [];
  let endMs = startedMs + roundMs;
  for (let round = 1; minuteNow() < minutes; round++) {
    await churnRound(client, round);
    await pause(Math.max(0, endMs - performance.now()), undefined, { signal: interruption.signal });
    endMs = performance.now() + roundMs; // The time for a sample does not reduce the number of rounds.
    const minute = minuteNow();
    if (minute < ((samples.length + 1) * minutes) / SAMPLES_MAX) continue;
    const { figures, text } = await takeSample(client, processes);
    samples.push({ minute, figures });
    print(`minute ${minute.toFixed(1)} of ${minutes}, round ${round}: ${text}`);
  }
  const verdicts = [
    ...compareSamples(samples, minutes / 3, GROWTH_MAX),
    ...compareSamples(samples.map(keepRetainedMemory), minutes / 2, LATE_MEMORY_GROWTH_MAX),
  ];
  for (const { isFlat, text } of verdicts) print(`${isFlat ? 'ok' : 'FAILED'} ${text}`);
  await assertEventsExpire(client);
  return verdicts.every(({ isFlat }) => isFlat);
}

print(`starting; a round every ${roundMs / 1_000} s for ${minutes} minutes`);
const hasPassed = await soak().catch((error: Error) => void print(`FAILED ${error.message}`));
for (const cleanUp of cleanups) await cleanUp();
process.exit(hasPassed ? 0 : 1);
