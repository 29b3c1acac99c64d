/**
 * The port to whatever runs containers. One contract suite (test/contract/container-runtime.ts) is passed by DockerRuntime and SimulatedRuntime.
 * Names follow the CRI: a sandbox holds a pod's network and IPC, containers join it. Everything that must survive the agent is in labels.
 */
import type { Readable } from 'node:stream';
import type { BusStream } from '../../bus/stream.js';
import type { LogOptions } from '../../schemas/messages/node-link.js';
import type { PodCgroup } from './cgroup-shares.js';

export interface RuntimeInfo {
  /** e.g. `docker`. */
  readonly name: string;
  readonly version: string;
  readonly operatingSystem: string;
  readonly osImage: string;
  readonly kernelVersion: string;
  readonly architecture: string;
  readonly cpuCores: number;
  readonly memoryBytes: number;
  readonly cgroupDriver: 'cgroupfs' | 'systemd' | 'none';
  readonly cgroupVersion: 1 | 2;
  /** The machine's kernel can keep containers to AppArmor profiles. */
  readonly hasAppArmor: boolean;
  /** What is mounted below a read-only volume can be made read-only, too. */
  readonly hasRecursiveReadOnly?: boolean;
  /** On the disk that its images fill. Absent where that is another machine's. */
  readonly imageFolder?: string;
}

/** Which pod and container a runtime object belongs to: kept in its labels. */
export interface PodIdentity {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
}

export interface PortMapping {
  readonly hostIP?: string;
  readonly hostPort: number;
  readonly containerPort: number;
  readonly protocol: 'TCP' | 'UDP' | 'SCTP';
}

export interface SandboxSpec {
  readonly pod: PodIdentity;
  /** Grows with each new sandbox of the pod. */
  readonly attempt: number;
  readonly hostname: string;
  readonly hostNetwork: boolean;
  readonly hostPID: boolean;
  readonly hostIPC: boolean;
  /** Root in the pod is to be nobody on the machine. */
  readonly ownUsers?: boolean;
  readonly shareProcessNamespace: boolean;
  readonly dns?: {
    readonly servers: readonly string[];
    readonly searches: readonly string[];
    readonly options: readonly string[];
  };
  readonly ports: readonly PortMapping[];
  readonly sysctls: Readonly<Record<string, string>>;
  readonly cgroupParent?: string;
  /** What runs the containers, by the name that the machine has given it; the runtime's own choice if absent. */
  readonly runtimeHandler?: string | undefined;
  readonly labels: Readonly<Record<string, string>>;
}

export interface Sandbox {
  readonly id: string;
  readonly pod: PodIdentity;
  readonly attempt: number;
  readonly running: boolean;
  readonly ips: readonly string[];
  readonly createdAtMs: number;
  /** As its spec had it. */
  readonly runtimeHandler?: string;
  /** With those of its spec. */
  readonly labels: Readonly<Record<string, string>>;
}

export interface Mount {
  readonly hostPath: string;
  readonly containerPath: string;
  readonly readOnly: boolean;
  /** What is mounted below a read-only one is read-only, too; it stays writable unless this is said. */
  readonly recursiveReadOnly?: boolean;
  readonly propagation?: 'None' | 'HostToContainer' | 'Bidirectional';
}

/** A device of the machine that a container may use. */
export interface Device {
  readonly hostPath: string;
  readonly containerPath: string;
  /** The letters of `rwm` allow to read, to write and to make the device. */
  readonly permissions: string;
}

export interface ContainerResources {
  readonly cpuShares: number;
  readonly cpuQuotaMicros?: number;
  readonly cpuPeriodMicros?: number;
  readonly memoryBytes?: number;
  readonly oomScoreAdj: number;
  readonly pidsLimit?: number;
}

export interface ContainerSpec {
  readonly pod: PodIdentity;
  readonly name: string;
  readonly kind: 'init' | 'main' | 'ephemeral';
  /** Grows with each restart: restartCount = attempt of the newest. */
  readonly attempt: number;
  /** Resolved image id or reference that is present. */
  readonly image: string;
  readonly command?: readonly string[];
  readonly args?: readonly string[];
  readonly workingDir?: string;
  readonly env: readonly { readonly name: string; readonly value: string }[];
  readonly mounts: readonly Mount[];
  readonly devices?: readonly Device[];
  /** By their names in the Container Device Interface, which the runtime looks up. */
  readonly cdiDevices?: readonly string[];
  readonly stdin: boolean;
  readonly stdinOnce: boolean;
  readonly tty: boolean;
  readonly resources: ContainerResources;
  readonly security: {
    readonly privileged: boolean;
    readonly user?: string;
    readonly groups?: readonly number[];
    readonly capabilitiesAdd: readonly string[];
    readonly capabilitiesDrop: readonly string[];
    readonly readOnlyRootFilesystem: boolean;
    readonly noNewPrivileges: boolean;
    readonly seccomp?: 'unconfined' | 'default' | { readonly localhostPath: string };
    /** By name, or `unconfined`; the runtime's own where there is none. */
    readonly appArmorProfile?: string;
    readonly maskedPathsDefault: boolean;
  };
  readonly cgroupParent?: string;
  /** The container whose processes it sees. */
  readonly targetId?: string | undefined;
  /** File on the host bind-mounted at terminationMessagePath; read by the agent at exit. */
  readonly labels: Readonly<Record<string, string>>;
}

export interface ContainerState {
  readonly id: string;
  readonly pod: PodIdentity;
  readonly name: string;
  readonly kind: 'init' | 'main' | 'ephemeral';
  readonly attempt: number;
  readonly state: 'created' | 'running' | 'exited';
  readonly exitCode?: number;
  readonly signal?: number;
  readonly oomKilled?: boolean;
  /** The runtime's own words when it could not start. */
  readonly error?: string;
  readonly createdAtMs: number;
  readonly startedAtMs?: number;
  readonly finishedAtMs?: number;
  readonly image: string;
  readonly imageId: string;
  readonly labels: Readonly<Record<string, string>>;
}

export interface ImageInfo {
  readonly id: string;
  readonly repoDigests: readonly string[];
  readonly sizeBytes: number;
  readonly user: string;
  readonly env: readonly string[];
  readonly workingDir: string;
  readonly entrypoint: readonly string[];
  readonly command: readonly string[];
}

export interface RegistryAuth {
  readonly username?: string;
  readonly password?: string;
  readonly identityToken?: string;
  readonly serverAddress?: string;
}

export interface RuntimeEvent {
  readonly kind: 'started' | 'exited' | 'oom' | 'removed' | 'sandbox-exited';
  readonly id: string;
  readonly pod: PodIdentity;
}

/** Errors that the agent turns into reasons: `notFound` image → ErrImagePull, `unauthorized`, `unavailable` runtime, `invalid` spec → CreateContainerError. */
export class RuntimeError extends Error {
  override readonly name = 'RuntimeError';
  constructor(
    readonly kind:
      | 'image-not-found'
      | 'pull-failed'
      | 'unauthorized'
      | 'unavailable'
      | 'invalid'
      | 'not-found'
      | 'unwanted'
      | 'start-failed'
      | 'timeout',
    message: string,
  ) {
    super(message);
  }
}

/** All methods are repeatable: a create with an identity (pod uid, name, attempt) that exists returns it; removing what is gone succeeds. */
export interface ContainerRuntime {
  info(): Promise<RuntimeInfo>;
  /** Everything of Troupe's on this machine for this node, for adoption after a restart. */
  list(): Promise<{ sandboxes: readonly Sandbox[]; containers: readonly ContainerState[] }>;

  /** Many may wait for the engine: `isWanted` is asked when its turn comes. Throws RuntimeError `unwanted`, and nothing was made, where it no longer is. */
  createSandbox(spec: SandboxSpec, isWanted?: () => boolean): Promise<Sandbox>;
  sandbox(id: string): Promise<Sandbox | undefined>;
  stopSandbox(id: string): Promise<void>;
  removeSandbox(id: string): Promise<void>;

  createContainer(sandboxId: string, spec: ContainerSpec): Promise<string>;
  startContainer(id: string): Promise<void>;
  container(id: string): Promise<ContainerState | undefined>;
  /** Changes what a container may use while it runs; limits that aren't named, and its oomScoreAdj, stay. Throws `invalid` where the machine refuses, e.g. less memory than is in use. */
  updateResources(id: string, resources: ContainerResources): Promise<void>;
  /** What each pod may use as a whole, of all that run here. Absent where nothing can be done about it. Repeatable. Throws RuntimeError. */
  shareOut?(pods: readonly PodCgroup[]): Promise<void>;
  /** What a container has written beside its volumes, and as its log; undefined for one that is gone. Costs a look at each of its files. Absent where nothing is written. */
  written?(id: string): Promise<{ readonly layerBytes: number; readonly logBytes: number } | undefined>;
  /** TERM (or the image's stop signal), then KILL after the grace. Resolves when it has exited. */
  stopContainer(id: string, graceSeconds: number): Promise<void>;
  removeContainer(id: string): Promise<void>;

  image(reference: string): Promise<ImageInfo | undefined>;
  pullImage(reference: string, auth: RegistryAuth | undefined, onProgress?: (text: string) => void): Promise<ImageInfo>;
  /** Docker configurations of the machine, as pull secrets hold them: what somebody has logged in to there, and what its providers say for the image. */
  logins?(reference: string): Promise<readonly string[]>;
  /** Hands over the files of an image that is present, as a tar archive. */
  unpackImage(id: string, into: (archive: Readable) => Promise<void>): Promise<void>;
  listImages(): Promise<readonly { id: string; names: readonly string[]; sizeBytes: number }[]>;
  /** Takes a name from its image, which goes with its last. Repeatable. Throws `invalid` where a container has the image. */
  removeImage(name: string): Promise<void>;

  /** For probes and hooks: output bounded at 16 KiB. Throws RuntimeError `timeout`, and `start-failed` for a command that isn't there. */
  execSync(id: string, command: readonly string[], timeoutMs: number): Promise<{ exitCode: number; output: string }>;
  /** Interactive: stdin, stdout, stderr, resize on the stream's channels (schemas/messages/node-link.ts). Resolves with the exit code; does not close the stream. */
  exec(
    id: string,
    options: { command: readonly string[]; stdin: boolean; stdout: boolean; stderr: boolean; tty: boolean },
    stream: BusStream,
  ): Promise<number>;
  attach(
    id: string,
    options: { stdin: boolean; stdout: boolean; stderr: boolean; tty: boolean },
    stream: BusStream,
  ): Promise<void>;
  /** Where this machine has a container's log, as the runtime writes it; of an empty id, the folder of all. Undefined where it has none. */
  logFile?(id: string): string | undefined;
  /** Writes lines to the stream's data channel until the end (follow: until the container ends or the stream closes). */
  logs(id: string, options: LogOptions, stream: BusStream): Promise<void>;
  /** Connects to a port inside the sandbox's network namespace and pumps the data channel both ways. */
  portForward(sandboxId: string, port: number, stream: BusStream): Promise<void>;

  /** Changes as they happen, from now on; resumes by itself after the runtime was away. `resync` asks the agent to list again. */
  watch(onEvent: (event: RuntimeEvent) => void, resync: () => void): { close(): void };
  close(): Promise<void>;
}
