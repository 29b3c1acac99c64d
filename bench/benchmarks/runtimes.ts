/**
 * Compares pod starts and memory on Docker and on containerd, each beside the runtime alone. Both use the machine's
 * containerd and runc, in namespaces of their own.
 */
import { spawn } from 'node:child_process';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { dockerHostOf } from '../../node-agent/containers/docker-address.js';
import { startBareMachine } from '../../test/harness/platforms/bare-machine.js';
import { startTestEngine } from '../../tools/test-runner/test-engine.js';
import { median } from '../harness/distribution.js';
import { type Figure, ms } from '../harness/report.js';
import { newDataDirectory } from '../harness/troupe-server.js';
import type { Measurements } from '../runtimes/measure.js';

type Say = (text: string) => void;

interface Machine {
  /** The prefix that runs a command on the machine. */
  readonly entering: readonly string[];
  stop(): Promise<void>;
}

/** Removes the machine afterwards. */
async function measure(runtime: string, machine: Machine, say: Say, env: object = {}): Promise<Measurements> {
  const script = path.join(import.meta.dirname, '..', 'runtimes', 'measure.js');
  const [program, ...args] = [
    ...machine.entering,
    process.execPath,
    ...process.execArgv,
    script,
    runtime,
    newDataDirectory(),
  ];
  const child = spawn(program, args, { stdio: ['ignore', 'pipe', 'pipe'], env: { ...process.env, ...env } });
  createInterface(child.stderr).on('line', (line) => say(`${runtime}: ${line}`));
  const output = await text(child.stdout);
  await machine.stop();
  if (output === '') throw new Error(`the measurement on ${runtime} failed`);
  return JSON.parse(output);
}

const mb = (value: number) => `${Math.round(value)} MB`;
const startMs = ({ one }: Measurements) => median(one.map(({ ours }) => ours));

function figuresOf(runtime: string, measured: Measurements): Figure[] {
  const {
    idle,
    one,
    many: { count, ours, bare },
  } = measured;
  const [loaded, alone] = [ours.memory!, bare.memory!.runtime];
  const total = ({ troupe, runtime: own }: typeof idle) => ({
    value: mb(troupe + own),
    note: `PSS; ${mb(troupe)} for \`troupe up\``,
  });
  const baseline = (value: string) => `${value} (${runtime} alone)`;
  return [
    {
      name: `Time until one pod is Running on ${runtime}`,
      value: ms(startMs(measured)),
      limit: baseline(ms(median(one.map((run) => run.bare)))),
      ratio: median(one.map((run) => run.ours / run.bare)),
    },
    {
      name: `Time until ${count} pods are Running on ${runtime}`,
      value: ms(ours.ms),
      limit: baseline(ms(bare.ms)),
      ratio: ours.ms / bare.ms,
    },
    { name: `Memory of an idle cluster with ${runtime}`, ...total(idle), limit: baseline(mb(idle.runtime)) },
    {
      name: `Memory with ${count} pods on ${runtime}`,
      ...total(loaded),
      limit: baseline(mb(alone)),
      ratio: (loaded.troupe + loaded.runtime) / alone,
    },
  ];
}

export async function runtimes(say: Say): Promise<readonly Figure[]> {
  if (process.geteuid?.() !== 0) return [{ name: 'Container runtimes', value: 'skipped', note: 'needs root' }];
  const containerd = await measure('containerd', await startBareMachine(), say);
  const machine = await startTestEngine(undefined, { isolateMounts: true, isolateResolvers: true });
  const { engine } = machine;
  if (engine.kind === 'absent')
    return [...figuresOf('containerd', containerd), { name: 'Docker', value: 'skipped', note: engine.reason }];
  const docker = await measure('docker', machine, say, { DOCKER_HOST: dockerHostOf(engine.docker) });
  const [ours, theirs] = [startMs(containerd), startMs(docker)];
  return [
    ...figuresOf('containerd', containerd),
    ...figuresOf('Docker', docker),
    {
      name: 'One pod on containerd against Docker',
      value: ms(ours),
      limit: `${ms(theirs)} (Docker)`,
      ratio: ours / theirs,
    },
  ];
}
