/** Measures the memory of Troupe on an idle worker of a site, with containerd and three probed pods with Services. */
import { execFile } from 'node:child_process';
import { readdirSync, readlinkSync } from 'node:fs';
import { Readable } from 'node:stream';
import { setTimeout as pause } from 'node:timers/promises';
import Docker from 'dockerode';
import { mallocSettings } from '../../fleet/supervisor/machine-unit.js';
import { waitFor } from '../../test/harness/deadlines.js';
import { loadTestImage } from '../../test/harness/lab/load-test-image.js';
import { mustRunOn, parseJoinToken } from '../../test/harness/lab/machine-commands.js';
import { create, runClient } from '../../test/harness/lab/scenario.js';
import { BareLab } from '../../tools/lab/bare-lab.js';
import type { LabMachine } from '../../tools/lab/lab-machine.js';
import { memoryOf } from '../harness/process-facts.js';
import type { Figure } from '../harness/report.js';

interface Usage {
  readonly anonymousMb: number;
  readonly rssMb: number;
}

const FIGURE = "Anonymous memory of Troupe on a site's idle worker with three pods";
/** V8 returns the memory of a start within two minutes. */
const SETTLE_MS = Number(process.env['BENCH_SETTLE_MS'] ?? 120_000);
const POD_NAMES = ['a', 'b', 'c'];
const BARE_PROGRAM = "require('node:tls').createSecureContext(); require('node:http2'); setInterval(() => {}, 1e6)";
/** The lab gives each machine a Docker Engine, which the worker does not use. Pods run BusyBox. */
const OTHER_PROGRAMS = /\/(containerd[^/]*|dockerd|wireguard-go|busybox)$/;
const SAMPLES = 4;
const SAMPLE_INTERVAL_MS = 5_000;

const mb = (value: number): string => `${Math.round(value)} MB`;

export async function worker(say: (text: string) => void): Promise<readonly Figure[]> {
  if (process.getuid?.() !== 0) return [{ name: FIGURE, value: 'skipped', note: 'needs root' }];
  // The lab has no systemd, whose unit has the settings for malloc.
  const environment = { ...mallocSettings, LAB_OWN_LOGS: 'yes' };
  const lab = await BareLab.start({ machines: 2, hasEngine: true, environment, onPowerChange: () => {} });
  const env = { ...process.env, ...mallocSettings };
  const bare = execFile(process.execPath, ['--max-semi-space-size=1', '-e', BARE_PROGRAM], { env });
  try {
    await lab.ready();
    const [hub, machine] = lab.machines as [LabMachine, LabMachine];
    say('joining a worker, and starting its pods');
    await joinWithPods(hub, machine);
    say(`waiting ${SETTLE_MS / 1_000} s`);
    await pause(SETTLE_MS);
    const [ours, baseline] = [await measureLowestUsage(machine), sumUsage([bare.pid!])];
    if (!(await arePodsReady(hub))) throw new Error('the pods are no longer ready');
    return [
      {
        name: FIGURE,
        value: mb(ours.anonymousMb),
        limit: `${mb(baseline.anonymousMb)} (Node.js with TLS and HTTP/2 loaded)`,
        ratio: ours.anonymousMb / baseline.anonymousMb,
        note: `RSS ${mb(ours.rssMb)}, with the Node.js binary; both without containerd and the pods`,
      },
    ];
  } finally {
    bare.kill();
    await lab.stop();
  }
}

async function joinWithPods(hub: LabMachine, machine: LabMachine): Promise<void> {
  await mustRunOn(hub, 'init', '--runtime', 'simulated');
  const token = parseJoinToken(await mustRunOn(hub, 'machines', 'token', '--site', 'shop'));
  await mustRunOn(machine, 'join', token, '--runtime', 'containerd');
  const image = await loadTestImage([hub]);
  await machine.importImages(Readable.from(await new Docker(hub.docker).getImage(image).get()));
  const site = { apiVersion: 'troupe.dev/v1', kind: 'Site', metadata: { name: 'shop' } };
  const items = [site, ...POD_NAMES.flatMap((name) => podWithService(name, image, machine.plan.name))];
  await create(hub, { apiVersion: 'v1', kind: 'List', items });
  await waitFor(() => arePodsReady(hub), 'the pods to be ready', { withinMs: 180_000, everyMs: 1_000 });
}

function podWithService(name: string, image: string, nodeName: string): object[] {
  const metadata = { name, labels: { app: name } };
  const readinessProbe = { tcpSocket: { port: 80 } };
  const containers = [{ name: 'main', image, command: ['httpd', '-f', '-p', '80'], readinessProbe }];
  return [
    { apiVersion: 'v1', kind: 'Pod', metadata, spec: { nodeName, containers } },
    { apiVersion: 'v1', kind: 'Service', metadata, spec: { selector: metadata.labels, ports: [{ port: 80 }] } },
  ];
}

async function arePodsReady(hub: LabMachine): Promise<boolean> {
  const table = await runClient(hub, 'get', 'pods');
  return table.match(/ 1\/1 /g)?.length === POD_NAMES.length;
}

/** The lowest of several samples leaves out the helper programs that run for a moment. */
async function measureLowestUsage(machine: LabMachine): Promise<Usage> {
  const samples: Usage[] = [];
  while (samples.push(sumUsage(findTroupePids(machine))) < SAMPLES) await pause(SAMPLE_INTERVAL_MS);
  return samples.toSorted((a, b) => a.anonymousMb - b.anonymousMb)[0]!;
}

function findTroupePids(machine: LabMachine): number[] {
  const namespace = readlinkSync(`/proc/${machine.pid}/ns/pid`);
  const isTroupe = (pid: string): boolean => {
    try {
      return (
        readlinkSync(`/proc/${pid}/ns/pid`) === namespace && !OTHER_PROGRAMS.test(readlinkSync(`/proc/${pid}/exe`))
      );
    } catch {
      return false; // It is no process, or has exited.
    }
  };
  return readdirSync('/proc').filter(isTroupe).map(Number);
}

function sumUsage(pids: readonly number[]): Usage {
  const memories = pids.flatMap((pid) => {
    try {
      return memoryOf(pid);
    } catch {
      return []; // A helper program has exited.
    }
  });
  return {
    anonymousMb: memories.reduce((sum, { rssMb, fileMb }) => sum + rssMb - fileMb, 0),
    rssMb: memories.reduce((sum, { rssMb }) => sum + rssMb, 0),
  };
}
