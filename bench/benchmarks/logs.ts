/**
 * Measures the log archive at one, three and ten million lines (BENCH_LOG_MILLIONS) of 20 containers, and with 100 idle
 * ones. The baselines are the zstd command on Docker's files, and `zstdcat | grep` on the archive.
 */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { LogFile } from '../../node-agent/containers/container-runtime.js';
import { onPath } from '../../server/dependencies/inspect-dependency.js';
import type { Figure } from '../harness/report.js';
import { Subprocess } from '../harness/subprocess.js';
import { dockerLogLines, HOUR, RARE_WORD } from '../load/docker-log-lines.js';
import type { ArchiveResult, ArchiveStep } from '../load/log-archive.js';

const millionsMax = Number(process.env['BENCH_LOG_MILLIONS'] ?? 10);
const CONTAINERS = 20;
const IDLE = { containers: 100, seconds: 30 };
const PATTERNS = {
  'a substring': RARE_WORD,
  'a pattern with literals': `(?i)(${RARE_WORD}|panic) \\w+ in`,
  'a pattern without': '[A-Z]{5} [a-z]{8} ',
};

const megabytes = (bytes: number) => `${(bytes / 1e6).toFixed(1)} MB`;
const cpu = (seconds: number) => `${seconds.toFixed(2)} CPU-s`;

/** Returns the CPU-seconds of a shell command, or undefined without zstd. */
function baseline(command: string, directory: string): number | undefined {
  if (!onPath('zstd')) return undefined;
  const times = execFileSync('bash', ['-c', `${command} >/dev/null; times`], { cwd: directory, encoding: 'utf8' });
  return [...times.matchAll(/(\d+)m([\d.]+)s/g)].reduce(
    (sum, [, minutes, seconds]) => sum + Number(minutes) * 60 + Number(seconds),
    0,
  );
}

type Ask = (step: ArchiveStep) => Promise<ArchiveResult>;

async function withArchive(
  count: number,
  measure: (ask: Ask, files: readonly LogFile[], directory: string, bare: ArchiveResult) => Promise<Figure[]>,
): Promise<Figure[]> {
  const directory = mkdtempSync(path.join(tmpdir(), 'troupe-bench-logs-'));
  const agent = Subprocess.start('load/log-archive');
  const ask: Ask = (step) => agent.ask<ArchiveResult>(step);
  try {
    mkdirSync(path.join(directory, 'docker'));
    const files = Array.from(
      { length: count },
      (_, i): LogFile => ({ path: path.join(directory, 'docker', `${i}.log`), format: 'docker-json', rotatedMax: 1 }),
    );
    for (const file of files) writeFileSync(file.path, '');
    const bare = await ask({ kind: 'measure' });
    await ask({ kind: 'open', directory, files });
    return await measure(ask, files, directory, bare);
  } finally {
    await agent.stop();
    rmSync(directory, { recursive: true, force: true });
  }
}

export async function logs(say: (text: string) => void): Promise<readonly Figure[]> {
  const busy = await withArchive(CONTAINERS, async (ask, files, directory, bare) => {
    const texts = files.map((_, i) => dockerLogLines(i + 1, 1e6 / CONTAINERS));
    const figures: Figure[] = [];
    let [searchSeconds, compressSeconds] = [0, undefined as number | undefined];
    for (let millions = 1; millions <= millionsMax; millions++) {
      const hour = new Date(Date.now() - (millionsMax - millions + 1) * 3_600_000).toISOString().slice(0, HOUR.length);
      for (const [i, file] of files.entries()) {
        if (existsSync(file.path)) renameSync(file.path, `${file.path}.1`);
        writeFileSync(file.path, texts[i]!.replaceAll(HOUR, hour));
      }
      const archived = await ask({ kind: 'catch up' });
      if (archived.lines !== millions * 1e6)
        throw new Error(`${archived.lines} lines were archived of ${millions} million`);
      say(`${millions} million lines archived`);
      if (![1, 3, millionsMax].includes(millions)) continue;
      compressSeconds ??= baseline('zstd -1 -c docker/*.log', directory);
      const add = (name: string, seconds: number, limit: number | undefined, by: string) =>
        figures.push({
          name: `${name}, per million of ${millions} million lines`,
          value: cpu(seconds / millions),
          ...(limit && { limit: `${cpu(limit)} (${by})`, ratio: seconds / millions / limit }),
        });
      add('Archiving', archived.cpuSeconds - bare.cpuSeconds - searchSeconds, compressSeconds, 'zstd -1');
      const source = texts.reduce((sum, { length }) => sum + length, 0);
      figures.push({
        name: `Disk, per million of ${millions} million lines`,
        value: megabytes(archived.diskBytes / millions),
        limit: `${megabytes(source)} (Docker's files)`,
        ratio: archived.diskBytes / millions / source,
      });
      const grepSeconds = baseline(`zstdcat archive/*.zst | grep -F ${RARE_WORD} | cat`, directory);
      let before = archived;
      for (const [name, pattern] of Object.entries(PATTERNS)) {
        const found = await ask({ kind: 'search', pattern });
        if (found.lines !== CONTAINERS * millions) throw new Error(`the search for ${name} found ${found.lines} lines`);
        add(
          `Searching for ${name}`,
          found.cpuSeconds - before.cpuSeconds,
          grepSeconds && grepSeconds / millions,
          'zstdcat, grep -F',
        );
        before = found;
      }
      searchSeconds += before.cpuSeconds - archived.cpuSeconds;
      const note =
        millions === 1 ? `${megabytes(archived.peakRssBytes - bare.rssBytes)} before the searches` : undefined;
      figures.push({
        name: `Peak memory added, up to ${millions} million lines`,
        value: megabytes(before.peakRssBytes - bare.rssBytes),
        note,
      });
    }
    return figures;
  });
  const idle = await withArchive(IDLE.containers, async (ask, files, _directory, bare) => {
    const line = dockerLogLines(1, 10).replaceAll(HOUR, new Date().toISOString().slice(0, HOUR.length));
    for (const file of files) writeFileSync(file.path, line);
    const before = await ask({ kind: 'catch up' });
    await pause(IDLE.seconds * 1_000);
    const after = await ask({ kind: 'measure' });
    return [
      {
        name: `CPU per minute with ${IDLE.containers} idle containers`,
        value: cpu(((after.cpuSeconds - before.cpuSeconds) * 60) / IDLE.seconds),
      },
      {
        name: `Memory added with ${IDLE.containers} idle containers`,
        value: megabytes(after.rssBytes - bare.rssBytes),
      },
    ];
  });
  return [...busy, ...idle];
}
