/** Rejects nodes whose agent is outdated. No toleration or profile overrides this. */
import type { NodeFacts } from '../facts/node-facts.js';
import { type FilterFailure, unresolvable } from './filter-failure.js';

const OUTDATED = unresolvable('node(s) had an outdated agent that must be upgraded');

export const checkAgentVersion = (node: NodeFacts): FilterFailure | undefined =>
  node.isOutdated ? OUTDATED : undefined;
