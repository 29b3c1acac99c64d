/** What a case of the `stacks` check provides, and what it may do with a running stack. */

export interface StackProject {
  /** The directory under test/checks/applications/stacks/cases, which is copied before each run. Also the name of the project. */
  readonly name: string;
  /** Compose files, relative to the directory. Without any, both tools must find them. */
  readonly files?: readonly string[];
  readonly profiles?: readonly string[];
  /** Added to the environment of the command. */
  readonly environment?: Readonly<Record<string, string>>;
}

export interface StackCase extends StackProject {
  /** Another project, which is deployed first. */
  readonly companion?: StackProject;
  /** Asked once each, in order, after the command has returned. */
  readonly questions: readonly Question[];
  /** Written after the questions. Read back then, after a redeployment and after `kill -9` of Troupe. */
  readonly data: StoredData;
  /** Whether the case also runs on three machines, where bind mounts and `build` are not available. */
  readonly runsOnLab?: boolean;
}

export interface Question {
  readonly title: string;
  /** Repeated until it returns `expected`, within a deadline, unless `once` is set. */
  ask(stack: RunningStack): Promise<string>;
  readonly expected: string;
  /** For a question that changes something, or whose first answer must be right. */
  readonly once?: boolean;
}

export interface StoredData {
  write(stack: RunningStack): Promise<unknown>;
  readonly read: Question['ask'];
  readonly expected: string;
}

export interface RunningStack {
  /** Sends a request to a published port. The status is 0 if there is no response. */
  http(port: number, path: string, request?: HttpRequest): Promise<{ status: number; body: string }>;
  /** Runs a command without a shell in the first container of a service, by default of the case's own project. */
  exec(service: string, command: readonly string[], project?: string): Promise<{ code: number; stdout: string }>;
  /** Returns what a service has logged, without prefixes. */
  logs(service: string): Promise<string>;
  /** Replaces the containers of all services, as `--force-recreate` does. */
  recreate(): Promise<void>;
  /** The copy of the project's directory, into which bind mounts write. */
  readonly directory: string;
}

export interface HttpRequest {
  readonly method?: string;
  readonly body?: string;
  readonly headers?: Readonly<Record<string, string>>;
}
