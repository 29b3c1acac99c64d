/** A disk archive in a temporary directory, with containers that write and rotate their logs as Docker does. */
import { appendFileSync, existsSync, mkdirSync, mkdtempSync, renameSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { LogFile } from '../../../../../node-agent/containers/container-runtime.js';
import { CollectorFiles } from '../../../../../features/logs/archive/store/collector-files.js';
import { DiskArchive } from '../../../../../features/logs/archive/store/disk-archive.js';
import { SystemTurn } from '../../../../../runtime/process/turn.js';
import type { LogGap, LogRecord, LogRun } from '../../../../../schemas/logs/log-run.js';
import { ManualClock } from '../../../../harness/stage/manual-clock.js';

export const DAY_MS = 86_400_000;
export const everything = { source: 'container', scope: {} } as const;

export const aRun = (id: string, more: Partial<LogRun> = {}): LogRun => ({
  id,
  source: 'container',
  namespace: 'shop',
  namespaceUid: 'shop-uid',
  pod: id,
  podUid: `${id}-uid`,
  container: 'app',
  attempt: 0,
  ...more,
});

export class DockerLog {
  #serial = 0;

  constructor(
    readonly file: LogFile,
    private readonly clock: ManualClock,
    private readonly fileBytes: number,
  ) {
    appendFileSync(file.path, '');
  }

  /** Writes lines in pieces of 16 KiB, and rotates first if the file is full. */
  write(lines: readonly string[], stream = 'stdout'): void {
    if (statSync(this.file.path).size >= this.fileBytes) this.#rotate();
    const entries = lines.flatMap((line) => {
      // Go omits trailing zeros.
      const time = `${new Date(this.clock.now()).toISOString().slice(0, 19)}.${String(++this.#serial).padStart(9, '0')}`;
      const pieces = `${line}\n`.match(/[^]{1,16384}/gu)!;
      return pieces.map((log) => `${JSON.stringify({ log, stream, time: `${time.replace(/0+$/, '')}Z` })}\n`);
    });
    appendFileSync(this.file.path, entries.join('').replaceAll('<', '\\u003c').replaceAll('\u2028', '\\u2028'));
  }

  #rotate(): void {
    const { path: file, rotatedMax } = this.file;
    rmSync(`${file}.${rotatedMax}`, { force: true });
    for (let n = rotatedMax - 1; n >= 1; n--)
      if (existsSync(`${file}.${n}`)) renameSync(`${file}.${n}`, `${file}.${n + 1}`);
    renameSync(file, `${file}.1`);
    appendFileSync(file, '');
  }
}

export class ArchiveStage {
  readonly root = mkdtempSync(path.join(tmpdir(), 'troupe-archive-'));
  readonly directory = path.join(this.root, 'archive');
  readonly collectorRoot = path.join(this.root, 'log');
  readonly clock = new ManualClock();
  readonly warnings: string[] = [];
  archive: DiskArchive;

  constructor(private readonly budgetBytes = 1024 ** 3) {
    this.archive = this.#open();
  }

  /** The archive flushes nothing when it closes, so this is the same as a kill between two reads. */
  async restart(meanwhile?: () => void): Promise<void> {
    await this.archive.close();
    meanwhile?.();
    this.archive = this.#open();
  }

  async start(run: LogRun, { fileBytes = 10_000_000, rotatedMax = 9 } = {}): Promise<DockerLog> {
    mkdirSync(path.join(this.root, run.id));
    const file = { path: path.join(this.root, run.id, 'json.log'), format: 'docker-json', rotatedMax } as const;
    const log = new DockerLog(file, this.clock, fileBytes);
    await this.archive.track(run, file);
    return log;
  }

  async readAll(id: string, bytesMax?: number): Promise<{ records: LogRecord[]; gaps: LogGap[]; texts: string[] }> {
    await this.archive.catchUp();
    const [records, gaps] = [[] as LogRecord[], [] as LogGap[]];
    for (let offset = 0; ;) {
      const batch = (await this.archive.read(id, offset, { bytesMax }))!;
      if (batch.next === offset) return { records, gaps, texts: records.map(({ text }) => text) };
      for (const record of batch.records) records.push(record);
      gaps.push(...batch.gaps);
      offset = batch.next;
    }
  }

  async end(): Promise<void> {
    await this.archive.close();
    rmSync(this.root, { recursive: true, force: true });
  }

  #open(): DiskArchive {
    const { directory, budgetBytes, clock } = this;
    const collectorFiles = new CollectorFiles(this.collectorRoot, this.root);
    const warn = (message: string, error: Error) => this.warnings.push(`${message}: ${error.message}`);
    return new DiskArchive({
      directory,
      budgetBytes,
      retentionMs: 7 * DAY_MS,
      clock,
      turn: new SystemTurn(),
      collectorFiles,
      warn,
    });
  }
}

export function startArchive(t: { teardown(end: () => Promise<void>): void }, budgetBytes?: number): ArchiveStage {
  const stage = new ArchiveStage(budgetBytes);
  t.teardown(() => stage.end());
  return stage;
}

export const numbered = (from: number, count: number, padding = ''): string[] =>
  Array.from({ length: count }, (_, i) => `line ${from + i}${padding}`);
