/** Pods' own interfaces, for a runtime that lets others join its sandboxes to the network. */
export interface PodInterfaces {
  /** An address for a new sandbox; undefined where it has to have the runtime's own network. Throws one line where none is free. */
  take(): string | undefined | Promise<string | undefined>;
  /** The address of the other family that goes with it, in a cluster that has both. */
  pairOf?(address: string): string | undefined;
  /** No sandbox has come of it. */
  giveBack(address: string): void;
  /** A sandbox has this address, whoever has given it one. Repeatable. */
  hold(sandbox: string, address: string): void;
  /** It was stopped, or is gone. Repeatable. */
  release(sandbox: string): void;
  /** `pid`: a process of the sandbox; `isRunning` asks the runtime whether it still is. Rejects where the machine refuses; then the sandbox is of no use. */
  join(pid: number, address: string, isRunning: () => Promise<boolean>): Promise<void>;
  /** Does nothing where all is there already. */
  rejoin(pid: number, address: string): Promise<void>;
  /** Tells for any address whether `rejoin` has nothing to do now, by one look at the machine. */
  wholeOnes?(): Promise<((address: string) => boolean) | undefined>;
  /** For a pod that is about to end: whether it should wait, since new connections still come. */
  getsClients?(address: string): boolean;
  /** From `hold` until `release` what the pod's network policies forbid is held back there. Repeatable. */
  guard?(sandbox: string, addresses: readonly string[], pod: string): void;
  /** `guard` was called for every pod that ran before this agent started. */
  adopted?(): void;
  /** Resolves when the pod's containers may begin. Rejects where the machine can't hold back what policies forbid. */
  untilGuarded?(pod: string): Promise<void>;
}
