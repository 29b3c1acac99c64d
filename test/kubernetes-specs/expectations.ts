import type { Expectation } from './judge-specs.js';
export const EXPECTATIONS: readonly Expectation[] = [];
