/**
 * What only a busy server needs is not in the memory of an idle one: the garbage of its start, the bytecode of functions that only the start calls, and V8's
 * optimizing compilers, whose own code takes 8 MB once they have run.
 */
import { setFlagsFromString } from 'node:v8';

/**
 * They name the functions that are optimized: servers start with none (node-flags). Raising V8's numbers of calls instead would last, since it counts down from the
 * number that held when it first saw a function.
 */
const compilerFilters = ['turbo-filter', 'maglev-filter'] as const;

/**
 * Flags of V8 that make the next collection drop all bytecode and unoptimized machine code that isn't running, and close the gaps between what lives on. It compiles a function
 * again when it is called.
 */
const dropsCode = { 'stress-flush-code': true, 'flush-baseline-code': true, 'compact-on-every-full-gc': true };
const keepsCode = { 'flush-bytecode': false };

const lookEveryMs = 1_000;
/** An idle server's main thread works for less in a second. */
const idleMs = 50;
/**
 * A server is busy once it has worked for so much longer than an idle one does; the end of a start is a fifth of it. Not by the second, since where others keep the
 * machine busy it may get little of each.
 */
const busyMs = 500;
/** A start goes on for a while after its end. */
const restMs = 200;
/** In a row, before it is called idle. */
const idleLooks = 5;
/** In a row, before one that was busy gives back what it had for its work: its next may come soon. Others collect that often. */
const restedLooks = 60;
/** A collection of more than that would stop the server for longer than a tenth of a second. */
const collectedMax = 64 * 1_024 * 1_024;

/** A heap with less memory in use is a small one. */
const smallHeap = 64 * 1_024 * 1_024;

/**
 * Each request leaves a closed stream that only a collection of all memory takes away. Few objects live in an empty cluster, so there would be one each half second under load, for a
 * tenth of all work. Where there are many, their number may only double (node-flags).
 */
function collectsSeldom(isWorking: boolean): void {
  const percent = isWorking && process.memoryUsage().heapUsed < smallHeap ? 200 : 100;
  setFlagsFromString(`--heap-growing-percent=${percent}`);
}

/**
 * Objects' bytes lie outside V8's heap. By default V8 collects all memory after each 64 MB of them, which was a sixth of the time of a Pod's create; with this it does so when
 * all memory together has doubled. Other versions of Node may not know the flag, and would say so.
 */
const countsBytesWithHeap = process.versions.node.startsWith('24.')
  ? ['external-memory-accounted-in-global-limit']
  : [];

/** For a process that has more to start than an empty cluster, and for busy ones. */
export function optimizesCode(): void {
  for (const name of compilerFilters) setFlagsFromString(`--${name}=*`);
}

/** The same for a process whose actors keep objects. Others mostly forward streams, whose bytes are garbage at once: for them V8's own rule is right. */
export function optimizesForObjects(): void {
  optimizesCode();
  for (const name of countsBytesWithHeap) setFlagsFromString(`--${name}`);
}

/**
 * Once it has started: collects all garbage when it has been idle for a while, and optimizes code once it is busy for longer than the end of a start. From then on it keeps its code
 * and gives memory back after a longer rest, because its next requests would pay for compiling again what a collection drops: the first 2,000 creates took twice the time.
 */
export function sparesMemoryWhileIdle(optimizes = optimizesCode): void {
  let [last, idleFor, extraMs, wasBusy] = [workedMs(), 0, 0, false];
  setInterval(() => {
    const now = workedMs();
    const worked = now - last;
    last = now;
    extraMs = Math.max(0, extraMs + worked - idleMs);
    idleFor = worked > restMs ? 0 : idleFor + 1;
    if (wasBusy) collectsSeldom(worked > restMs);
    if (!wasBusy && extraMs > busyMs) {
      optimizes();
      wasBusy = true;
    } else if (isTimeToCollect(idleFor, wasBusy)) collectAll(wasBusy);
  }, lookEveryMs).unref();
}

/** Heartbeats leave a third of a megabyte each minute, which V8 would keep until its heap has doubled. A small heap is quick to collect, so one that never was busy does it again and again. */
function isTimeToCollect(idleFor: number, wasBusy: boolean): boolean {
  if (wasBusy) return idleFor === restedLooks;
  return idleFor === idleLooks || (idleFor > 0 && idleFor % restedLooks === 0);
}

/** Not the time that passed: where others keep the machine busy, an idle server is slow too. */
function workedMs(): number {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1_000;
}

function collectAll(wasBusy: boolean): void {
  if (process.memoryUsage().heapUsed >= collectedMax) return;
  if (wasBusy) givesMemoryBack();
  else collectWith(dropsCode);
}

/** V8 has some 40 MB ready for its next garbage once there was much, and keeps them while it works little. Compiled code stays. */
export function givesMemoryBack(): void {
  collectWith(keepsCode);
}

/** `gc` is there by a flag of Node's (node-flags). */
function collectWith(flags: Readonly<Record<string, boolean>>): void {
  const set = (name: string, isOn: boolean) => setFlagsFromString(isOn ? `--${name}` : `--no-${name}`);
  for (const [name, isOn] of Object.entries(flags)) set(name, isOn);
  globalThis.gc?.({ type: 'major', execution: 'sync', flavor: 'last-resort' });
  for (const [name, isOn] of Object.entries(flags)) set(name, !isOn);
}
