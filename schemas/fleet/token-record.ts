/** How a cluster stores its join tokens. */

/** A machine that has applied with an enrolment token that requires approval. */
export interface Applicant {
  readonly name: string;
  /** A hash of its name and public keys. */
  readonly fingerprint: string;
  readonly hardware: string;
  readonly sinceMs: number;
  readonly state: 'Pending' | 'Approved' | 'Denied';
}

/** The stored form of a join token. */
export interface TokenRecord {
  /** The hash of the secret, in hex. See `hashSecret`. */
  readonly hash: string;
  readonly isControl: boolean;
  /** Set for a non-voting control-plane node. `isControl` is then false. */
  readonly isNonVoting?: boolean | undefined;
  readonly untilMs: number;
  /** The number of machines that can still use it. */
  readonly usesLeft: number;
  /** The names of the machines that have used the token. */
  readonly usedBy: readonly string[];
  /** A hash of the name and public keys of each of those machines, because another machine may use the same name. */
  readonly usedWith?: readonly string[];
  /** The machine that is replaced. Its record is deleted when the token is used. */
  readonly replaces?: string | undefined;
  /** Set for an enrolment token. `applicants` is present if machines need approval. */
  readonly enrolment?: { readonly applicants?: readonly Applicant[] | undefined } | undefined;
  /** The site of every machine that joins with the token. */
  readonly site?: string | undefined;
}
