/**
 * The port to the container runtime. Every driver passes the same contract suite
 * (test/contract/container-runtime.ts). Names follow the CRI: a sandbox holds a pod's network and IPC namespaces, and
 * containers join it. All state that must survive an agent restart is in labels.
 */
import type { NetworkNamespace } from './pod-interfaces.js';
import type { Readable } from 'node:stream';
import type { BusStream } from '../../bus/stream.js';
import type { LogOptions } from '../../schemas/messages/node-link.js';
import type { Ulimit } from '../../schemas/stacks/container-options.js';
import type { PodCgroup } from '../cgroups/cgroup-shares.js';
import type { NetworkTraffic, Usage } from '../cgroups/usage.js';
import type { ExecSettings } from '../../schemas/stacks/exec-settings.js';

/** A kind of limit that the runtime accepts but discards. */
export interface UnenforcedLimit {
  readonly kind: 'memory' | 'swap' | 'cpu' | 'cpu-weight';
  /** The effect, the cause and the fix. */
  readonly message: string;
}

export interface SeLinuxOptions {
  readonly user?: string | undefined;
  readonly role?: string | undefined;
  readonly type?: string | undefined;
  readonly level?: string | undefined;
}

export interface RuntimeHandler {
  readonly name: string;
  readonly hasRecursiveReadOnly: boolean;
  readonly hasUserNamespaces: boolean;
}

export interface RuntimeInfo {
  /** `docker`, `podman`, `containerd`, `cri-o` or `simulated`. */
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
  /** The kernel can enforce AppArmor profiles. */
  readonly hasAppArmor: boolean;
  /** The runtime confines containers with SELinux. */
  readonly hasSeLinux?: boolean;
  readonly unenforcedLimits?: readonly UnenforcedLimit[];
  /** Submounts of a read-only volume can be made read-only too. */
  readonly hasRecursiveReadOnly?: boolean;
  /** The low-level runtimes that the runtime reports. The default one has the empty name. */
  readonly handlers?: readonly RuntimeHandler[];
  readonly hasSupplementalGroupsPolicy?: boolean;
  /** Pods are connected by the CNI plug-in that is installed on the machine. */
  readonly callsCniPlugins?: boolean;
  /** Why that plug-in cannot connect pods now. Pods on the host's network can still run. */
  readonly networkProblem?: string | undefined;
  /** The machine's huge pages in bytes, by resource name. Absent if the runtime cannot limit their use. */
  readonly hugePages?: Readonly<Record<string, number>>;
  /** A directory on the filesystem that holds images. Absent if the runtime is on another machine. */
  readonly imageDirectory?: string;
}

/** The pod that a sandbox or container belongs to. Stored in its labels. */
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
  /** Set for a stack's port. As in Docker, it is served on ::1 too, and the node must have its `hostIP`. */
  readonly relaysLoopback?: true;
}

export interface SandboxSpec {
  readonly pod: PodIdentity;
  /** Incremented for each new sandbox of the pod. */
  readonly attempt: number;
  readonly hostname: string;
  readonly hostNetwork: boolean;
  readonly hostPID: boolean;
  readonly hostIPC: boolean;
  /** The pod requests its own user namespace (`hostUsers: false`). */
  readonly ownUsers?: boolean;
  readonly shareProcessNamespace: boolean;
  /** One of the pod's containers is privileged. */
  readonly privileged?: boolean;
  readonly dns?: {
    readonly servers: readonly string[];
    readonly searches: readonly string[];
    readonly options: readonly string[];
  };
  readonly ports: readonly PortMapping[];
  /** The pod's annotations that the runtime passes on to an installed CNI plug-in. */
  readonly cniAnnotations?: Readonly<Record<string, string>>;
  readonly sysctls: Readonly<Record<string, string>>;
  /** The runtime picks a level if none is given. */
  readonly seLinux?: SeLinuxOptions | undefined;
  readonly cgroupParent?: string;
  /** The name of the low-level runtime, as configured on the machine. The runtime's default if absent. */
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
  /** As in the sandbox's spec. */
  readonly runtimeHandler?: string;
  /** Includes the labels of the sandbox's spec. */
  readonly labels: Readonly<Record<string, string>>;
}

export interface Mount {
  readonly hostPath: string;
  readonly containerPath: string;
  readonly readOnly: boolean;
  /** Makes submounts of a read-only mount read-only too. They stay writable by default. */
  readonly recursiveReadOnly?: boolean;
  readonly propagation?: 'None' | 'HostToContainer' | 'Bidirectional';
  /** Gives the files an SELinux label that only the container's level, or every container, can access. */
  readonly relabel?: 'private' | 'shared';
}

/** A host device that a container may use. */
export interface Device {
  readonly hostPath: string;
  readonly containerPath: string;
  /** A subset of `rwm`: read, write and mknod. */
  readonly permissions: string;
}

export interface ContainerResources {
  readonly cpuShares: number;
  readonly cpuQuotaMicros?: number;
  readonly cpuPeriodMicros?: number;
  readonly memoryBytes?: number;
  readonly oomScoreAdj: number;
  readonly pidsLimit?: number;
  /** Bytes by resource name, such as `hugepages-2Mi`. Pages of other sizes cannot be used. */
  readonly hugePages?: Readonly<Record<string, number>>;
}

export interface ContainerSpec {
  readonly pod: PodIdentity;
  readonly name: string;
  readonly kind: 'init' | 'main' | 'ephemeral';
  /** Incremented for each restart. The newest container's attempt is the restartCount. */
  readonly attempt: number;
  /** The ID or reference of an image that is present. */
  readonly image: string;
  /** The image as the pod names it. */
  readonly imageName?: string | undefined;
  /** Selects a variant of the image, such as `linux/amd64`. */
  readonly platform?: string | undefined;
  readonly command?: readonly string[];
  readonly args?: readonly string[];
  readonly workingDir?: string;
  readonly env: readonly { readonly name: string; readonly value: string }[];
  readonly mounts: readonly Mount[];
  readonly devices?: readonly Device[];
  /** Container Device Interface (CDI) names, which the runtime resolves. */
  readonly cdiDevices?: readonly string[];
  readonly stdin: boolean;
  readonly stdinOnce: boolean;
  readonly tty: boolean;
  /** Runs the runtime's init process as PID 1. */
  readonly init?: boolean | undefined;
  readonly ulimits?: Readonly<Record<string, Ulimit>> | undefined;
  /** Replaces the image's stop signal. */
  readonly stopSignal?: string | undefined;
  /** The IPv4 DNS server that must also answer at 127.0.0.11 in the sandbox. */
  readonly loopbackDnsServer?: string | undefined;
  readonly resources: ContainerResources;
  readonly security: {
    readonly privileged: boolean;
    /** `USER` or `USER:GROUP`, each a name or a number, as in an image's configuration. */
    readonly user?: string;
    readonly groups?: readonly number[];
    /** Leaves out the groups that the image's /etc/group gives the user. */
    readonly hasOnlyGivenGroups?: boolean;
    readonly capabilitiesAdd: readonly string[];
    readonly capabilitiesDrop: readonly string[];
    readonly readOnlyRootFilesystem: boolean;
    readonly noNewPrivileges: boolean;
    readonly seccomp?: 'unconfined' | 'default' | { readonly localhostPath: string };
    /** A profile name or `unconfined`. The runtime's default if absent. */
    readonly appArmorProfile?: string;
    /** The level defaults to the sandbox's. */
    readonly seLinux?: SeLinuxOptions | undefined;
    readonly maskedPathsDefault: boolean;
  };
  readonly cgroupParent?: string;
  /** The container whose PID namespace to join. */
  readonly targetId?: string | undefined;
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
  /** The runtime's error message if the container could not start. */
  readonly error?: string;
  readonly createdAtMs: number;
  readonly startedAtMs?: number;
  readonly finishedAtMs?: number;
  readonly image: string;
  readonly imageId: string;
  /** The identity of the first process, if the runtime reports it. */
  readonly user?: { readonly uid: number; readonly gid: number; readonly supplementalGroups: readonly number[] };
  readonly labels: Readonly<Record<string, string>>;
}

export interface AnonymousVolume {
  readonly path: string;
  /** Returns its content as a tar archive. */
  readonly read: () => Promise<Readable>;
}

export interface ContainerUsage {
  readonly usage: Usage;
  readonly network: readonly NetworkTraffic[];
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
  readonly healthcheck?: ImageHealthcheck;
  /** The paths that it declares with VOLUME. */
  readonly volumes?: readonly string[];
  /** The node has it only for other platforms than the requested one. */
  readonly lacksPlatform?: true;
}

/** An image's HEALTHCHECK. Zero stands for the default. */
export interface ImageHealthcheck {
  /** Includes the shell, if the check needs one. */
  readonly command: readonly string[];
  readonly intervalMs: number;
  /** Without a start period, `startIntervalMs` has no effect. */
  readonly hasStartPeriod: boolean;
  readonly startIntervalMs: number;
  readonly timeoutMs: number;
  readonly retries: number;
}

export interface RegistryAuth {
  readonly username?: string;
  readonly password?: string;
  readonly identityToken?: string;
  /** The key of the entry, which may be a pattern. It is part of the recorded hash, and is not sent to the runtime. */
  readonly serverAddress?: string;
}

/** A node's own registry credentials for an image. */
export interface NodeLogins {
  /** In the format of pull secrets. */
  readonly configs: readonly string[];
  /** One phrase for each source that failed. Pods' owners see them, so they quote nothing that a source printed. */
  readonly failures: readonly string[];
}

export interface RuntimeEvent {
  readonly kind: 'started' | 'exited' | 'oom' | 'removed' | 'sandbox-exited';
  readonly id: string;
  readonly pod: PodIdentity;
}

/** A log file that its writer rotates by renaming it to `FILE.1`, `FILE.2` and so on. */
export interface LogFile {
  readonly path: string;
  /** `json-lines` are Troupe's own logs: objects whose field `time` has milliseconds since the epoch. */
  readonly format: 'docker-json' | 'cri' | 'json-lines';
  readonly rotatedMax: number;
}

export interface LogRange {
  /** Inclusive. */
  readonly since?: string | undefined;
  /** Continues until the container exits. */
  readonly follow: boolean;
}

/** Lets the agent save a container's log, which is deleted with the container. Neither hook may throw. */
export interface RemovalHooks {
  before(id: string): Promise<void>;
  after(id: string): void;
}

/**
 * An error that the agent maps to a reason by its kind, such as `image-not-found` to ErrImagePull and `invalid` to
 * CreateContainerError.
 */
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

/**
 * All methods are idempotent. Creating an object whose identity (pod UID, name, attempt) exists returns the existing
 * one, and removing a missing object succeeds.
 */
export interface ContainerRuntime {
  info(): Promise<RuntimeInfo>;
  /** Lists all sandboxes and containers of this node, for adoption after a restart. */
  list(): Promise<{ sandboxes: readonly Sandbox[]; containers: readonly ContainerState[] }>;

  /**
   * Requests may queue for the engine, so `isWanted` is checked when this one's turn comes. If it returns false,
   * nothing is created and RuntimeError `unwanted` is thrown.
   */
  createSandbox(spec: SandboxSpec, isWanted?: () => boolean): Promise<Sandbox>;
  sandbox(id: string): Promise<Sandbox | undefined>;
  stopSandbox(id: string): Promise<void>;
  removeSandbox(id: string): Promise<void>;

  /** `onWarning` receives the runtime's warnings, for example about a setting that it discarded. */
  createContainer(sandboxId: string, spec: ContainerSpec, onWarning?: (message: string) => void): Promise<string>;
  startContainer(id: string): Promise<void>;
  container(id: string): Promise<ContainerState | undefined>;
  /**
   * Changes a running container's resources. Unspecified limits and oomScoreAdj stay unchanged. Throws `invalid` if the
   * kernel rejects them, for example less memory than is in use.
   */
  updateResources(id: string, resources: ContainerResources): Promise<void>;
  /** Applies pod-level cgroup settings. Absent if the runtime cannot. Idempotent. Throws RuntimeError. */
  applyPodCgroups?(pods: readonly PodCgroup[]): Promise<void>;
  /**
   * Measures a container's writable layer and log, or returns undefined if the container is gone. This visits every
   * file. Absent if the runtime writes nothing to disk.
   */
  written?(id: string): Promise<{ readonly layerBytes: number; readonly logBytes: number } | undefined>;
  /** Returns a container's usage, or undefined if it is gone. Used where its cgroup cannot be read. */
  stats?(id: string): Promise<ContainerUsage | undefined>;
  /**
   * Sends SIGTERM (or the image's stop signal), then SIGKILL after the grace period. Resolves when the container has
   * exited.
   */
  stopContainer(id: string, graceSeconds: number): Promise<void>;
  removeContainer(id: string): Promise<void>;
  /** The volumes that the runtime created for the image, and deletes with the container. */
  listAnonymousVolumes?(id: string): Promise<readonly AnonymousVolume[]>;

  /** Here and in `pullImage`, only Docker and Podman can select another `platform` than the machine's. */
  image(reference: string, platform?: string): Promise<ImageInfo | undefined>;
  /** Has no total timeout. `silenceMs` overrides how long the pull may report no progress. */
  pullImage(
    reference: string,
    auth: RegistryAuth | undefined,
    onProgress?: (text: string) => void,
    silenceMs?: number,
    platform?: string,
  ): Promise<ImageInfo>;
  /** Returns the node's credentials from `docker login`, credential helpers and credential providers. */
  logins?(reference: string): Promise<NodeLogins | undefined>;
  /** Streams the files of a local image as a tar archive. */
  unpackImage(id: string, into: (archive: Readable) => Promise<void>): Promise<void>;
  /**
   * Streams one directory of a local image as a tar archive whose root is that directory. Symlinks in `path` resolve
   * within the image. `into` is not called if there is no such directory. Calls that overlap need different `reader`s.
   */
  readImageDirectory(
    id: string,
    path: string,
    reader: string,
    into: (archive: Readable) => Promise<void>,
  ): Promise<void>;
  /**
   * Protects a local image from `docker rmi` and from pruning while the sandbox runs. Absent if the runtime cannot.
   * Throws RuntimeError.
   */
  holdImage?(sandboxId: string, image: { readonly id: string; readonly name: string }): Promise<void>;
  listImages(): Promise<readonly { id: string; names: readonly string[]; sizeBytes: number }[]>;
  /**
   * Removes an image by ID, or one of its names; the image is deleted with its last name. A CRI runtime removes all names
   * at once. Idempotent. Throws `invalid` if a container uses the image, or on Docker for an ID with several names.
   */
  removeImage(name: string): Promise<void>;

  /**
   * Runs a command for a probe or hook, with at most 16 KiB of output. Throws RuntimeError `timeout`, or `start-failed`
   * if the command does not exist.
   */
  execSync(id: string, command: readonly string[], timeoutMs: number): Promise<{ exitCode: number; output: string }>;
  /**
   * Runs an interactive command, with stdin, stdout, stderr and resize on the stream's channels
   * (schemas/messages/node-link.ts). Resolves with the exit code and does not close the stream.
   */
  exec(
    id: string,
    options: {
      command: readonly string[];
      /** A runtime that cannot apply them must throw. */
      settings?: ExecSettings;
      stdin: boolean;
      stdout: boolean;
      stderr: boolean;
      tty: boolean;
    },
    stream: BusStream,
  ): Promise<number>;
  attach(
    id: string,
    options: {
      stdin: boolean;
      stdout: boolean;
      stderr: boolean;
      tty: boolean;
      /** Given for a container that starts only after this call. */
      onAttached?: () => void;
    },
    stream: BusStream,
  ): Promise<void>;
  /** Returns a container's log file, or undefined if the agent cannot read it. */
  logFile?(id: string): LogFile | undefined;
  /**
   * Yields a container's log as whole lines in the CRI format, with nine fractional digits in UTC. The log archive uses
   * it where there is no `logFile`. Absent if containers are only simulated.
   */
  readLog?(id: string, range: LogRange, signal: AbortSignal): AsyncIterable<Uint8Array>;
  /** Sets the hooks that `removeContainer` calls. */
  onRemoval?(hooks: RemovalHooks): void;
  /**
   * Writes log lines to the stream's data channel. With `follow`, continues until the container exits or the stream
   * closes.
   */
  logs(id: string, options: LogOptions, stream: BusStream): Promise<void>;
  /** Absent if containers are only simulated. Throws `not-found`. */
  networkNamespace?(sandboxId: string): Promise<NetworkNamespace | undefined>;
  /** Connects to a port in the sandbox's network namespace and copies data in both directions. */
  portForward(sandboxId: string, port: number, stream: BusStream): Promise<void>;

  /**
   * Reports changes from now on, and reconnects after the runtime was unavailable. `resync` tells the agent to list
   * everything again.
   */
  watch(onEvent: (event: RuntimeEvent) => void, resync: () => void): { close(): void };
  close(): Promise<void>;
}
