/**
 * The entry point of the watchdog's thread. If the process uses CPU time without a heartbeat, it interrupts the main
 * thread through V8's inspector, which opens no port, and has it take a sample of itself.
 */
import { workerData } from 'node:worker_threads';
import type { WatchdogWorkerData } from './watchdog.js';

const { heartbeats, periodMs, expression } = workerData as WatchdogWorkerData;

let seen = { heartbeats: -1, cpuMs: 0 };
let isSampling = false;

setInterval(() => {
  const now = { heartbeats: Atomics.load(heartbeats, 0), cpuMs: process.cpuUsage().user / 1_000 };
  if (now.heartbeats !== seen.heartbeats) seen = now;
  if (isSampling || now.cpuMs - seen.cpuMs < 1.5 * periodMs) return;
  seen.cpuMs = now.cpuMs - periodMs;
  isSampling = true;
  const session = new (process.getBuiltinModule('node:inspector').Session)();
  session.connectToMainThread();
  session.post('Runtime.evaluate', { expression }, () => {
    session.disconnect();
    isSampling = false;
  });
}, periodMs);
