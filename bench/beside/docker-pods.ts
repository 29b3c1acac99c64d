/** Measures the cost of pods with real containers: starting them, and keeping 100 of them idle. */
import { setTimeout as pause } from 'node:timers/promises';
import { memoryOf } from '../harness/process-facts.js';
import { DockerMachine, type DockerServer } from './docker-machine.js';
import type { Comparison, Measured } from './comparisons.js';
import { treeOf } from './process-tree.js';

const podsMax = 100;
/** A new server must load and compile the code that starts pods, and adopt the existing pods. */
const warmUpPods = 3;
const startTurns = 4;
const podsOfTurn = 4;
/** Events, cgroup weights and log symlinks are written after a pod starts, and count toward its cost. */
const afterStartMs = 600;
/** The server runs one garbage collection after a minute of idleness. */
const settleMs = 70_000;
/** Every periodic task of the agent runs at least once in this interval. */
const idleMs = 60_000;

interface Idler {
  readonly server: DockerServer;
  readonly restsAtMs: number;
}

const machines = new Map<string, DockerMachine>();
const idlers = new Map<string, Idler>();

async function machineOf(root: string): Promise<DockerMachine> {
  const machine = machines.get(root) ?? (await DockerMachine.start(root));
  machines.set(root, machine);
  return machine;
}

async function endIdlers(): Promise<void> {
  for (const { server } of idlers.values()) await server.end();
  idlers.clear();
}

async function close(): Promise<void> {
  await endIdlers();
  for (const machine of machines.values()) await machine.end();
  machines.clear();
}

/** Pods are deleted only when the node is full: a deletion takes as long as a start and is not measured. */
export const startingPods: Comparison = {
  turns: startTurns,
  roundsMax: 10,
  close,
  async open(root) {
    await endIdlers();
    const machine = await machineOf(root);
    const server = await machine.startServer();
    if (machine.pods + warmUpPods + startTurns * podsOfTurn > podsMax) await server.runPods(0);
    for (let pod = 0; pod < warmUpPods; pod++) await server.runPods(machine.pods + 1);
    await pause(afterStartMs);
    const { serverCpu, engineCpu } = machine;
    return {
      async measure() {
        const [serverBeforeMs, engineBeforeMs] = [serverCpu.usedMs, engineCpu.usedMs];
        let tookMs = 0;
        for (let pod = 0; pod < podsOfTurn; pod++) tookMs += await server.runPods(machine.pods + 1);
        await pause(afterStartMs);
        const serverMs = serverCpu.usedMs - serverBeforeMs;
        return {
          'Pod start, ms until Running': tookMs / podsOfTurn,
          'Pod start, ms of server CPU': serverMs / podsOfTurn,
          'Pod start, ms of server and Docker Engine CPU': (serverMs + engineCpu.usedMs - engineBeforeMs) / podsOfTurn,
        };
      },
      end: () => server.end(),
    };
  },
};

/**
 * Servers are reused across rounds, because each needs a minute to become idle. The measurement starts when the round
 * opens, not on the build's turn, so that both builds are measured over the same minute.
 */
export const idlingPods: Comparison = {
  turns: 1,
  roundsMax: 5,
  close,
  async open(root) {
    const machine = await machineOf(root);
    const idler = idlers.get(root) ?? (await startIdler(machine));
    idlers.set(root, idler);
    const measured = idleCost(machine, idler.server.pid);
    return {
      async measure() {
        const cost = await measured;
        await idler.server.runPods(podsMax); // Checks that the pods still exist.
        return cost;
      },
      end: async () => {},
    };
  },
};

async function startIdler(machine: DockerMachine): Promise<Idler> {
  const server = await machine.startServer();
  await server.runPods(podsMax);
  return { server, restsAtMs: performance.now() + settleMs };
}

async function idleCost({ serverCpu }: DockerMachine, pid: number): Promise<Measured> {
  const restMs = () => Math.max(0, ...[...idlers.values()].map(({ restsAtMs }) => restsAtMs - performance.now()));
  // The other build's pods may still be starting.
  while (restMs() > 0 || idlers.size < machines.size) await pause(restMs() || 1_000);
  const beforeMs = serverCpu.usedMs;
  await pause(idleMs);
  return {
    [`${podsMax} idle pods, ms of CPU per minute`]: serverCpu.usedMs - beforeMs,
    [`${podsMax} idle pods, MB (PSS)`]: treeOf(pid).reduce((sum, one) => sum + memoryOf(one).pssMb, 0),
  };
}
