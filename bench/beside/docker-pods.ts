/** What pods of real containers cost: their start, and a hundred of them while nothing happens. */
import { setTimeout as pause } from 'node:timers/promises';
import { memoryOf } from '../harness/process-facts.js';
import { DockerMachine, type DockerServer } from './docker-machine.js';
import type { Comparison, Measured } from './comparisons.js';
import { treeOf } from './process-tree.js';

const podsMax = 100;
/** A new server loads and compiles what starts pods, and has others to take over. */
const warmUpPods = 3;
const startTurns = 4;
const podsOfTurn = 4;
/** Events, cgroups' weights and links to logs follow a start, and belong to its cost. */
const afterStartMs = 600;
/** After a minute of rest a server collects its garbage, once. */
const settleMs = 70_000;
/** What an agent does by the clock, it does once in this time at least. */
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

/** Pods are only removed when the machine is full: each removal takes as long as a start, and measures nothing. */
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

/** Servers stay from round to round, since each needs a minute until it rests. A round's minute begins at once, not in its turn: so both builds have the same. */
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
        await idler.server.runPods(podsMax); // They must be there still.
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
  // The other build's pods may start meanwhile.
  while (restMs() > 0 || idlers.size < machines.size) await pause(restMs() || 1_000);
  const beforeMs = serverCpu.usedMs;
  await pause(idleMs);
  return {
    [`${podsMax} idle pods, ms of CPU per minute`]: serverCpu.usedMs - beforeMs,
    [`${podsMax} idle pods, MB (PSS)`]: treeOf(pid).reduce((sum, one) => sum + memoryOf(one).pssMb, 0),
  };
}
