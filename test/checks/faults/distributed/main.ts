/** `npm run check -- distributed CASE…` uses `troupe up --hosts` with real containers, on imitations of users' machines. */
import type { Platform } from '../../../harness/platforms/platform.js';
import { runCases } from '../../../harness/platforms/run-cases.js';

const CASES = {
  'tutorial-root': async () => (await import('./tutorial.js')).tutorialAs('root'),
  'tutorial-user': async () => (await import('./tutorial.js')).tutorialAs('user'),
  lifecycle: async () => (await import('./lifecycle.js')).platform,
  'actor-kills': async () => (await import('./actor-kills.js')).platform,
} satisfies Record<string, () => Promise<Platform>>;

await runCases(Object.keys(CASES), (name) => CASES[name as keyof typeof CASES]());
