/** What one node tells of its service network to who runs the cluster (`troupe network`), at its own HTTP side: `/network`. */
import type { Claim } from './front-claims.js';
import type { End } from './chosen-ends.js';

export interface NetworkTold {
  readonly node: string;
  /** What drives the machine's rules, and where a person finds them. */
  readonly driver: string;
  readonly rules: string;
  /** The node's zone: ends there are preferred where a Service wants that. */
  readonly zone?: string | undefined;
  /** Node ports and load balancers are there. */
  readonly addresses: readonly string[];
  /** Ranges. */
  readonly pods: string;
  readonly services: string;
  /** Where the machine sends what is for these, or for pods of other nodes. */
  readonly routes: readonly { readonly to: string; readonly device: string }[];
  /** How many pods of this node have an interface of their own. */
  readonly joinedPods: number;
  /** Why the rules are not as they should be; undefined while they are. */
  readonly problem?: string | undefined;
  /** When a rule was last changed. */
  readonly changedAt?: string | undefined;
  /** Ports that Services can't have here, since programs of the machine listen there. */
  readonly taken: readonly string[];
  /** By address and port, as far as they were asked for; at most `frontsToldMax`. */
  readonly fronts: readonly Claim[];
  readonly frontsInAll: number;
  /** Only where one Service was asked for. */
  readonly tried?: readonly TriedEnd[];
}

export const frontsToldMax = 5_000;

/** How the machine's own connection to an end went: none is sent through a Service's address. */
export interface TriedEnd extends End {
  readonly outcome: 'answers' | 'refuses' | 'is silent';
}

/** What may be asked for; everything where both are absent. */
export interface NetworkQuestion {
  readonly namespace?: string | undefined;
  /** The key of a Service: its ends are tried, too. */
  readonly service?: string | undefined;
}
