/** Runs several store processes in sequence on one directory, and records each with strace. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { DiskEvent } from './disk-event.js';
import { RecordedDisk } from './recorded-disk.js';
import type { ProcessPlan } from './recorded-process.js';
import { SyscallReader, TRACED } from './syscall-reader.js';
import type { Acknowledgement, RecordedAcknowledgement } from './acknowledgements.js';

export interface Recording {
  /** The store's directory, as the recorded processes left it. */
  readonly directory: string;
  /** The durable content of the data file before the recording. */
  readonly base: Buffer | undefined;
  readonly events: readonly DiskEvent[];
  readonly told: readonly RecordedAcknowledgement[];
}

export type ProcessSpec = Pick<ProcessPlan, 'commits' | 'end'>;

export interface RecordingOptions {
  readonly strace: string;
  /**
   * An existing absolute path without symbolic links. The store is created in `data/store` below it, unless it exists.
   */
  readonly root: string;
  readonly seed: number;
  readonly lives: readonly ProcessSpec[];
  readonly nowMs: number;
  readonly noFlushWait?: boolean;
}

const STRING_BYTES_MAX = 16 * 1_048_576;
/**
 * Slows syncs to the speed of a real disk, so that the next transaction is written while the previous one is being
 * flushed.
 */
const SLOW_SYNC_US = 2_500;
/**
 * The delay before and after each write of a process that will be killed, so that the kill often interrupts a write.
 */
const SLOW_WRITE_US = 500;
const PROGRAM = fileURLToPath(new URL('recorded-process.js', import.meta.url));

export async function record(options: RecordingOptions): Promise<Recording> {
  const { root, lives } = options;
  const directory = join(root, 'data', 'store');
  const dataFile = join(directory, 'data.mdb');
  const base = existsSync(dataFile) ? readFileSync(dataFile) : undefined;
  const events: DiskEvent[] = [];
  for (const [life, spec] of lives.entries()) {
    const begin = events.push({ kind: 'life' });
    const plan: ProcessPlan = {
      ...spec,
      directory,
      toldPath: join(root, 'told'),
      incarnation: `life-${options.seed}-${life}`,
      seed: options.seed,
      nowMs: options.nowMs,
      noFlushWait: options.noFlushWait ?? false,
    };
    await recordLife(options, plan, events);
    const file = readFileSync(dataFile);
    leaveOutUndone(events, begin, dataFile, file);
    expectSameFile({ base, events }, dataFile, file);
  }
  return { directory, base, events, told: toldOf(events) };
}

async function recordLife({ strace, root }: RecordingOptions, plan: ProcessPlan, events: DiskEvent[]): Promise<void> {
  const trace = join(root, 'trace');
  const args = [
    '-f',
    '-y',
    '-xx',
    '-e',
    'abbrev=none',
    '-s',
    `${STRING_BYTES_MAX}`,
    '--seccomp-bpf',
    '-e',
    `inject=fdatasync:delay_enter=${SLOW_SYNC_US}`,
    ...(plan.end === 'kill' ? ['-e', `inject=pwrite64:delay_enter=${SLOW_WRITE_US}:delay_exit=${SLOW_WRITE_US}`] : []),
    '-o',
    trace,
    '-e',
    `trace=${TRACED}`,
  ];
  const child = spawn(strace, [...args, process.execPath, PROGRAM, JSON.stringify(plan)], {
    stdio: ['ignore', 'ignore', 'pipe'],
    env: { ...process.env, UV_USE_IO_URING: '0' },
  });
  let said = '';
  child.stderr.on('data', (bytes: Buffer) => (said = (said + bytes.toString()).slice(-4_000)));
  const [code, signal] = await once(child, 'close');
  // strace exits with the code or signal of the traced process.
  if (plan.end === 'kill' ? signal !== 'SIGKILL' : code !== 0)
    throw new Error(`the recorded process ended with ${signal ?? code}: ${said}`);
  const reader = new SyscallReader(root, plan.toldPath, events);
  for (const line of readFileSync(trace, 'latin1').split('\n')) reader.line(line);
  rmSync(trace);
}

function toldOf(events: readonly DiskEvent[]): RecordedAcknowledgement[] {
  let life = -1;
  const told: RecordedAcknowledgement[] = [];
  for (const [at, event] of events.entries()) {
    if (event.kind === 'life') life++;
    else if (event.kind === 'told') told.push({ at, life, told: JSON.parse(event.line) as Acknowledgement });
  }
  return told;
}

/**
 * A process may be killed on entering a call, which strace then logs although it had no effect. So each unfinished
 * write is truncated to the part that the file contains.
 */
function leaveOutUndone(events: DiskEvent[], begin: number, dataFile: string, file: Buffer): void {
  const ended = new Set(events.map((event) => (event.kind === 'end' ? event.of : -1)));
  for (let at = begin; at < events.length; at++) {
    const event = events[at] as DiskEvent;
    if (event.kind !== 'write' || event.path !== dataFile || ended.has(at)) continue;
    const differs = event.bytes.findIndex((byte, i) => byte !== file[event.offset + i]);
    if (differs >= 0) events[at] = { ...event, bytes: event.bytes.subarray(0, differs) };
  }
}

/** Verifies the recording: replaying all of it must reproduce the real file. */
function expectSameFile({ base, events }: Pick<Recording, 'base' | 'events'>, dataFile: string, shown: Buffer): void {
  const disk = new RecordedDisk();
  if (base) disk.addFile(dataFile, base);
  for (const [at, event] of events.entries()) disk.apply(at, event, events);
  const end = Number.POSITIVE_INFINITY;
  const file = disk.files.get(dataFile)?.image(() => end, end);
  if (!file?.equals(shown)) throw new Error('the recording is not what happened to the data file');
}
