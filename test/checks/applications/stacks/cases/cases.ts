/** The Compose projects of the `stacks` check. The head of each project's file says what it models. */
import type { StackCase } from '../stack-case.js';
import { development, monorepo, uploads } from './file-cases.js';
import { proxy, queue, sharedNetwork } from './network-cases.js';
import { blog, hardened, shop, swarm } from './process-cases.js';

export const cases: readonly StackCase[] = [
  blog,
  queue,
  proxy,
  uploads,
  development,
  monorepo,
  hardened,
  swarm,
  sharedNetwork,
  shop,
];

/** Five long-running services with health checks, and no build. Its first question goes through the published port. */
export const BENCHMARK_CASE = shop;
