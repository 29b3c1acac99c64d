/** The inputs and the result of `convertProject`. */
import type { Dependency, Position } from '../project.js';

/** What the conversion needs besides the project. With `{}`, nothing is pinned to a node or checked for existence. */
export interface Facts {
  /** Defaults to `namespaceOf(project.name)`. */
  readonly namespace?: string;
  /** Absent if there is no cluster to ask. Bind mounts then become `hostPath` volumes of any node. */
  readonly cluster?: ClusterFacts;
  /** By path, for every entry of `neededFiles`. A path without an entry is missing. */
  readonly files?: ReadonlyMap<string, FileFact>;
  /** By service. Without an entry, a service runs its `image`, or else `PROJECT-SERVICE`. */
  readonly images?: ReadonlyMap<string, ImageFact>;
  /** By service: the paths that its image declares with VOLUME, as far as they are known. */
  readonly imageVolumes?: ReadonlyMap<string, readonly string[]>;
}

export interface ClusterFacts {
  /** 0 if the user may not list nodes. */
  readonly nodeCount: number;
  /** The node that shares the client's disk, if there is one. */
  readonly localNode?: string;
  /** `localNode` runs containerd or CRI-O, which do not see Docker's images. */
  readonly hasOwnImages?: boolean;
  /** The node that shares the client's Docker Engine but not its disk, as with Docker Desktop. */
  readonly engineNode?: string;
  /** The node that the user chose for bind mounts. Takes precedence over `localNode`. */
  readonly chosenNode?: string;
  /** An address of the chosen, local or only node, which `host-gateway` in `extra_hosts` stands for. */
  readonly hostAddress?: string;
  /** What the stack's namespace contains. Needed only for external volumes, secrets and configs. */
  readonly existing?: ExistingObjects;
}

export interface ExistingObjects {
  readonly claims: ReadonlySet<string>;
  /** The keys of each object, by its name. */
  readonly secrets: ReadonlyMap<string, readonly string[]>;
  readonly configMaps: ReadonlyMap<string, readonly string[]>;
}

/** A path on the client's disk, after following symbolic links. */
export interface FileFact {
  /** `other` is a socket, a device or a pipe. */
  readonly kind: 'file' | 'directory' | 'other';
  /**
   * Only if `NeededFile.read` is set. A file has one entry with the path `''`; a directory has one for each file below
   * it. Absent if something is unreadable or not a regular file, or beyond `FILE_BYTES_MAX` or `FILE_COUNT_MAX` in all.
   */
  readonly contents?: readonly FileContent[];
}

export interface FileContent {
  /** Relative, with `/` as the separator. */
  readonly path: string;
  readonly bytes: Uint8Array;
  readonly executable: boolean;
}

export interface NeededFile {
  readonly path: string;
  readonly read: boolean;
}

/** A Secret holds 1 MiB, which must include the names of its keys. */
export const FILE_BYTES_MAX = 1_000_000;
/** Each uploaded file adds an item to the pod template. */
export const FILE_COUNT_MAX = 200;

export interface ImageFact {
  /** What the pod runs, such as a built image's tag that contains its ID. */
  readonly reference: string;
  /** The only node that has the image, if it was built and not pushed. */
  readonly node?: string;
}

export interface Manifest {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly labels: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
  };
  readonly [field: string]: unknown;
}

/** If `refusals` is not empty, the objects are incomplete and must not be applied. */
export interface Conversion {
  /** Has a label for each network that is shared with other stacks. */
  readonly namespace: Manifest;
  /** Apply these before any workload: NetworkPolicies, claims, the files' Secrets and ConfigMaps, Services, Ingresses. */
  readonly shared: readonly Manifest[];
  /** Each service comes after those that it depends on. */
  readonly services: readonly ConvertedService[];
  readonly warnings: readonly Notice[];
  readonly refusals: readonly Notice[];
}

export interface ConvertedService {
  /** As the file spells it. */
  readonly name: string;
  /** Apply these just before the workload: the Secrets with its variables and uploaded files. */
  readonly objects: readonly Manifest[];
  /** A Deployment, DaemonSet or Job with one container. Its template changes if a variable, secret or config does. */
  readonly workload: Manifest;
  /** Fields for the workload's spec, which `startFirstIfStateless` sets once the image's volumes are known. */
  readonly startFirst?: object | undefined;
  /** Another service waits for this Job to complete, or its mode is `replicated-job`. Other Jobs may be servers. */
  readonly mustComplete: boolean;
  /** Only services of this conversion. */
  readonly dependsOn: readonly ServiceDependency[];
  readonly ports: readonly PublishedPort[];
}

export interface ServiceDependency {
  readonly service: string;
  readonly condition: Dependency['condition'];
  readonly required: boolean;
  readonly restart: boolean;
}

export interface PublishedPort {
  readonly via: 'hostPort' | 'LoadBalancer' | 'NodePort';
  readonly target: number;
  readonly protocol: 'TCP' | 'UDP' | 'SCTP';
  /** Absent for `NodePort`: read it from the Service's port with this `target` and `protocol`. */
  readonly published?: number;
  readonly hostIP?: string;
  /** The Service's name, unless `via` is `hostPort`. */
  readonly serviceName?: string;
}

/** Print it as `FILE:LINE: KEY: REASON`. */
export interface Notice extends Position {
  /** Such as `services.web.ports[0]`. */
  readonly key: string;
  /** Identifies the reason in docs/reference/compose.md. */
  readonly code: string;
  readonly reason: string;
}
