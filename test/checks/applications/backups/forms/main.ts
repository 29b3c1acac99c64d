/** `npm run check -- backup-forms [CASE…]`: disaster recovery of the forms of `troupe up` other than the plain one. */
import type { Platform } from '../../../../harness/platforms/platform.js';
import { runCases } from '../../../../harness/platforms/run-cases.js';

const CASES: Readonly<Record<string, Platform>> = {
  container: {
    summary: 'a node in a container on another machine, with a directory, S3 and SFTP',
    run: async (context) => (await import('./node-in-container.js')).checkNodeInContainer(context),
  },
  'shared-store': {
    summary: 'Redis and NATS, restored without them',
    run: async (context) => (await import('./shared-store.js')).checkSharedStore(context),
  },
};

await runCases(Object.keys(CASES), async (name) => CASES[name]!);
