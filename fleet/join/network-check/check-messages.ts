/** The messages with which a joining control-plane node and an existing one test the network between them. */

/** `connect` makes the node connect to the applicant. `listen` makes it accept connections until the request ends. */
export const checkPaths = { connect: '/join/connect', listen: '/join/listen' } as const;

export interface CheckRequest {
  /** The join token, which is not used up. */
  readonly id: string;
  readonly secret: string;
  readonly name: string;
  readonly address: string;
  /** Includes the virtual IPs: the side that accepts connections holds them meanwhile. */
  readonly withVirtualIps: boolean;
}

/** The response, on one line. */
export interface CheckReport {
  /** One line each, including the fix. */
  readonly problems: readonly string[];
  /** The node that the token replaces, which need not respond. */
  readonly replaces?: string | undefined;
}
