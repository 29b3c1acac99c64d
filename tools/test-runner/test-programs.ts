/** The programs that tests and checks start, which are found or else unpacked below build/. */
import path from 'node:path';
import type { Progress } from '../../server/process/progress.js';
import { BACKUP_PROGRAMS } from './test-backup-programs.js';
import { ensureChromium } from './test-chromium.js';
import { ensureKubectl } from './test-kubectl.js';
import { ensureFaketime, type TestServer, unpackServer } from './test-servers.js';

export const QUICK_PROGRAMS = ['kubectl', 'nats-server', 'redis-server', 'faketime'] as const;
export const ALL_PROGRAMS = [...QUICK_PROGRAMS, 'strace', 'haproxy', 'nginx', 'postgresql', 'chromium'] as const;

export type Program = (typeof ALL_PROGRAMS)[number] | keyof typeof BACKUP_PROGRAMS;

export interface Programs {
  readonly binaries: string[];
  /** Why programs are absent. */
  readonly missing: string[];
  /** Tells `findServer` and `findKubectl` about both. */
  readonly environment: NodeJS.ProcessEnv;
}

export async function providePrograms(names: readonly Program[], progress: Progress): Promise<Programs> {
  const programs: Programs = { binaries: [], missing: [], environment: {} };
  const provided = await Promise.all(names.map(async (name) => ({ name, program: await provide(name, progress) })));
  for (const { name, program } of provided) {
    const variable = `TROUPE_TEST_${name.toUpperCase().replace('-', '_')}`;
    if (program.kind === 'found') {
      programs.binaries.push(program.binary);
      programs.environment[variable] = program.binary;
    } else {
      programs.missing.push(program.reason);
      programs.environment[`${variable}_ABSENT`] = program.reason;
    }
  }
  return programs;
}

async function provide(name: Program, progress: Progress): Promise<TestServer> {
  if (name === 'old-restic' || name === 'weed' || name === 'sshd' || name === 'etcd')
    return { kind: 'found', binary: await BACKUP_PROGRAMS[name]() };
  const directory = path.resolve(import.meta.dirname, '..', '..', name === 'faketime' ? 'libfaketime' : name);
  if (name === 'kubectl') return ensureKubectl(directory, progress);
  if (name === 'faketime') return ensureFaketime(directory, progress);
  if (name === 'chromium') return ensureChromium(directory, progress);
  return unpackServer(name === 'postgresql' ? 'initdb' : name, directory, progress, name);
}
