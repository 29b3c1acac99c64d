/** A sandbox's network namespace: the ID of a process in it, or its file if the sandbox has no process. */
export type NetworkNamespace = number | string;

/** The `ip` commands that connect a pod. */
export interface LinkCommands {
  /** The name of the veth pair's host side. */
  readonly device: string;
  /** To run first, in the pod's network namespace. */
  readonly podSide: readonly string[];
  readonly machineSide: readonly string[];
}

/** Manages pods' network interfaces, for a runtime that leaves this to the agent. */
export interface PodInterfaces {
  /**
   * Allocates an address for a new sandbox of the pod with this UID: the one that it had before, if any. Returns
   * undefined if the sandbox must use the runtime's network. Throws if no address is free.
   */
  allocate(pod?: string): string | undefined | Promise<string | undefined>;
  /** Returns the matching address of the other IP family in a dual-stack cluster. */
  pairOf?(address: string): string | undefined;
  /** Returns an address for which no sandbox was created. */
  releaseAddress(address: string): void;
  /** Records that a sandbox has this address, regardless of who assigned it. Idempotent. */
  hold(sandbox: string, address: string): void;
  /** Releases the address of a sandbox that was stopped or removed. Idempotent. */
  release(sandbox: string): void;
  /**
   * Connects a sandbox to the network. `pid` is a process of the sandbox, and `isRunning` checks with the runtime that
   * it still exists. Rejects on failure, which leaves the sandbox unusable.
   */
  join(pid: number, address: string, isRunning: () => Promise<boolean>): Promise<void>;
  /** Like `join`, but does nothing if the sandbox is fully connected. */
  rejoin(namespace: NetworkNamespace, address: string): Promise<void>;
  /**
   * For a runtime whose CNI plug-in connects the sandbox in place of `join`. `hostPid` stands for a process in the
   * machine's network namespace.
   */
  linkCommands?(address: string, hostPid: string): LinkCommands | undefined;
  /** Makes `hasNewClients` work for a sandbox that was connected with `linkCommands`. Idempotent. */
  watchClients?(namespace: NetworkNamespace, address: string): void;
  /**
   * Inspects the host's interfaces once and returns a predicate for whether an address is fully connected, so that
   * `rejoin` can be skipped.
   */
  checkConnected?(): Promise<((address: string) => boolean) | undefined>;
  /** Forwards a connected sandbox's DNS queries for 127.0.0.11 to `server`. Idempotent. */
  redirectLoopbackDns?(namespace: NetworkNamespace, address: string, server: string): Promise<void>;
  /** Whether new connections still arrive at a terminating pod, so that it should wait. */
  hasNewClients?(address: string): boolean;
  /** Enforces the pod's network policies on these addresses until `release`. Idempotent. */
  guard?(sandbox: string, addresses: readonly string[], pod: string): void;
  /** Signals that `guard` has been called for every pod that ran before this agent started. */
  markAdopted?(): void;
  /** Resolves when the pod's containers may start. Rejects if the node cannot enforce its network policies. */
  waitForPolicies?(pod: string): Promise<void>;
}
