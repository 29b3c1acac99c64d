/** scheduler_perf's SchedulingBasic on 500 nodes: from the first create until all pods are bound. */
import { setTimeout as pause } from 'node:timers/promises';
import { Subprocess } from '../harness/subprocess.js';
import { H2Connection } from '../load/h2-connection.js';
import { PodCounter } from '../load/pod-counter.js';
import type { PodResult, PodRun } from '../load/pod-load.js';
import { post } from '../load/request.js';
import { nodeOf, podOf } from '../scheduler/templates.js';
import { costUnit } from './cost.js';
import { done, stopServerAndLoad, perUnit } from './loads.js';
import type { Measured } from './comparisons.js';
import { ReleasedServer } from './released-server.js';

const nodes = 500;
const warmUp = 2_000;
const measured = 4_000;
const inFlight = 64;
/**
 * The nodes are only API objects, so that only scheduling is measured. The server considers them lost after 20 s
 * without a heartbeat.
 */
const deadlineMs = 20_000;

export async function schedulingCost(root: string): Promise<Measured> {
  const server = await ReleasedServer.start(root);
  const connection = await H2Connection.open(server.target);
  const load = Subprocess.start('load/pod-load');
  try {
    await Promise.all(Array.from({ length: nodes }, (_, i) => post(connection, '/api/v1/nodes', nodeOf(`perf-${i}`))));
    const pods = new PodCounter(connection, '"nodeName":"');
    const schedule = async (count: number, before: number) => {
      const template = JSON.stringify(podOf('default', 'default', 'NAME'));
      const names = { namespace: 'default', prefix: `pod-${before}`, count, template };
      const run: PodRun = { target: server.target, ...names, pace: { inFlight } };
      const { failed } = await load.ask<PodResult>(run);
      await pods.until(before + count);
      return done(count, failed);
    };
    const all = schedule(warmUp, 0).then(() => perUnit(server, () => schedule(measured, warmUp)));
    return { [`SchedulingBasic, ${costUnit} per pod`]: await inTime(all) };
  } finally {
    connection.close();
    await stopServerAndLoad(server, load);
  }
}

async function inTime<T>(work: Promise<T>): Promise<T> {
  const late = pause(deadlineMs, undefined, { ref: false }).then(() => {
    throw new Error(`this machine schedules fewer than ${warmUp + measured} pods in ${deadlineMs / 1_000} s`);
  });
  return Promise.race([work, late]);
}
