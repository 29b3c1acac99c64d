/** `npm run check -- backup-methods [CASE…]`. */
import type { Platform } from '../../../../harness/platforms/platform.js';
import { runCases } from '../../../../harness/platforms/run-cases.js';
import type { MachineKind } from './machines.js';

const eachMethodOn = (kind: MachineKind): Platform => ({
  summary: 'Pause, Live and Command',
  run: async (context) => (await import('./each-method.js')).checkEachMethod(context, kind),
});

const CASES: Readonly<Record<string, Platform>> = {
  docker: eachMethodOn({ runtime: 'docker' }),
  'docker-v2': eachMethodOn({ runtime: 'docker', hasCgroupV2: true }),
  containerd: eachMethodOn({ runtime: 'containerd' }),
  'containerd-v2': eachMethodOn({ runtime: 'containerd', hasCgroupV2: true }),
  'non-root': eachMethodOn({ runtime: 'docker', isUnprivileged: true }),
  consistency: {
    summary: 'PostgreSQL, SQLite and mmap under load',
    run: async (context) => (await import('./consistency.js')).checkConsistency(context),
  },
  'large-database': {
    summary: 'PostgreSQL with 1 GB under pgbench',
    run: async (context) => (await import('./large-volumes.js')).checkLargeDatabase(context),
  },
  'second-backup': {
    summary: 'the CPU time for 10,000 unchanged files',
    run: async (context) => (await import('./second-backup.js')).measureSecondBackup(context),
  },
  'many-files': {
    summary: '5 GB in 100,000 files',
    run: async (context) => (await import('./large-volumes.js')).checkManyFiles(context),
  },
};

await runCases(Object.keys(CASES), async (name) => CASES[name]!);
