/** Sessions that put a server under load. The first load of each kind is a warm-up. */
import { setTimeout as pause } from 'node:timers/promises';
import { Subprocess } from '../harness/subprocess.js';
import type { Target } from '../harness/target.js';
import type { BodyKind } from '../load/bodies.js';
import type { CreateResult, CreateRun } from '../load/create-load.js';
import { H2Connection } from '../load/h2-connection.js';
import { PodCounter, READY } from '../load/pod-counter.js';
import { post, remove } from '../load/request.js';
import type { VerbResult, VerbRun } from '../load/verb-load.js';
import { deployment, deployments, replicas } from '../benchmarks/rollout.js';
import { costOf, costUnit } from './cost.js';
import type { Measured, Session } from './comparisons.js';
import { ReleasedServer } from './released-server.js';

/** Objects created during warm-up. With 10,000, the first measured creates still included JIT compilation. */
const warmUpCount = 20_000;
const measuredCount = 2_000;
const inFlight = 64;
/**
 * Loads are bounded by count, not time. On a busy machine, a time limit would end the warm-up while the server is still
 * compiling.
 */
const warmUpReads = 40_000;
const measuredReads = 6_000;
const loadMaxMs = 300_000;
/** Number of objects that the load reads in rotation. */
const readCount = 256;
const settleMs = 2_000;

const named = { configmap: 'create of a ConfigMap', pod: 'create of a Pod' } as const;

/**
 * Each kind gets its own server. If one server alternates between both, V8's optimized code varies by 10% between runs.
 */
export async function creating(root: string): Promise<Session> {
  const kinds = await Promise.all([creatingOne(root, 'configmap'), creatingOne(root, 'pod')]);
  for (const kind of kinds) await kind.warmUp();
  return {
    async measure() {
      let all: Measured = {};
      for (const kind of kinds) all = { ...all, ...(await kind.measure()) };
      return all;
    },
    async end() {
      await Promise.all(kinds.map((kind) => kind.end()));
    },
  };
}

/** A server and the client credentials to use with it. */
export interface Opened {
  readonly server: ReleasedServer;
  readonly target: Target;
}

async function asItIs(root: string): Promise<Opened> {
  const server = await ReleasedServer.start(root);
  return { server, target: server.target };
}

/** Overrides for the default load. */
interface LoadOptions {
  readonly name?: string;
  readonly open?: (root: string) => Promise<Opened>;
}

export async function creatingOne(
  root: string,
  kind: BodyKind,
  { name = named[kind], open = asItIs }: LoadOptions = {},
): Promise<Session & { warmUp(): Promise<unknown> }> {
  const { server, target } = await open(root);
  const load = Subprocess.start('load/create-load');
  const create = async (count: number) => {
    const run: CreateRun = { target, kind, inFlight, warmUpCount: count, measuredMs: 0 };
    const { all, failed } = await load.ask<CreateResult>(run);
    return done(all, failed);
  };
  return {
    warmUp: () => create(warmUpCount),
    measure: async () => ({ [`${name}, ${costUnit}`]: await perUnit(server, () => create(measuredCount)) }),
    end: () => stopServerAndLoad(server, load),
  };
}

export async function getting(
  root: string,
  { name = 'get of a ConfigMap', open = asItIs }: LoadOptions = {},
): Promise<Session> {
  const { server, target } = await open(root);
  const load = Subprocess.start('load/verb-load');
  const ask = async (verb: VerbRun['verb'], countMax: number) => {
    const run: VerbRun = { target, verb, countMax, measuredMs: loadMaxMs };
    const { count, failed } = await load.ask<VerbResult>(run);
    return done(count, failed);
  };
  await ask('apply', readCount); // Creates the objects to read.
  await ask('get', warmUpReads);
  return {
    measure: async () => ({
      [`${name}, ${costUnit}`]: await perUnit(server, () => ask('get', measuredReads)),
    }),
    end: () => stopServerAndLoad(server, load),
  };
}

/** Measures from the creation of a Deployment until a watch shows all its pods ready. */
export async function rollingOut(root: string): Promise<Session> {
  const server = await ReleasedServer.start(root, { nodes: 20 });
  const connection = await H2Connection.open(server.target);
  const pods = new PodCounter(connection, READY);
  let count = 0;
  const rollOut = async () => {
    await post(connection, deployments, deployment(`web-${++count}`));
    await pods.until(replicas);
    return replicas;
  };
  const clear = async () => {
    await remove(connection, `${deployments}/web-${count}?propagationPolicy=Background`);
    await pods.until(0);
    await pause(settleMs);
  };
  await rollOut();
  await clear();
  return {
    async measure() {
      const cost = await perUnit(server, rollOut);
      await clear();
      return { [`rollout of ${replicas} pods, ${costUnit} a pod`]: cost };
    },
    async end() {
      connection.close();
      await server.kill();
    },
  };
}

/** Returns the cost per unit of work. `work` returns the number of units. */
export async function perUnit(server: ReleasedServer, work: () => Promise<number>): Promise<number> {
  let count = 0;
  const cost = await costOf(server.pid, async () => (count = await work()));
  return cost / count;
}

export function done(count: number, failed: number): number {
  if (failed > 0) throw new Error(`${failed} requests were rejected`);
  return count;
}

export async function stopServerAndLoad(server: ReleasedServer, load: Subprocess): Promise<void> {
  await Promise.all([load.stop(), server.kill()]);
}
