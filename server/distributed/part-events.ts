/** What the supervisor of a distributed cluster needs from a part that runs in the Docker Engine. */

export interface PartEvents {
  readonly onLine: (line: string) => void;
  readonly onReady: () => void;
}

/** The files that a server reads, by name. */
export type PartFiles = Readonly<Record<string, string>>;

export interface EnginePart {
  /** Resolves with the cause. */
  readonly exited: Promise<string>;
  kill(signal: NodeJS.Signals): void;
  reload(spec: { readonly files: PartFiles }): Promise<void>;
}
