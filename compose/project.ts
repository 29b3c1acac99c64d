/**
 * A loaded Compose project, in the shape that `docker compose config --format json` prints: long syntax, absolute paths,
 * defaults filled in, and `false`, `0`, `''` and empty collections left out wherever they mean the same as no value.
 * Unlike in that output, a literal `$` is not doubled, and `x-` keys are kept at every level.
 *
 * The loader rejects keys that the Compose specification lacks. It keeps all others, including those without a type here.
 */

/** A decimal number of bytes, such as `'1048576'`. `'-1'` means unlimited. */
export type Bytes = string;
/** As Go prints it, such as `'1m30s'`; see `schemas/go/duration.ts`. */
export type Duration = string;
export type Strings = Readonly<Record<string, string>>;

interface OtherKeys {
  readonly [key: string]: unknown;
}

/** Contains only the services that the profiles enable, and only the resources that those services use. */
export interface Project extends OtherKeys {
  readonly name: string;
  readonly services: Readonly<Record<string, Service>>;
  readonly networks?: Readonly<Record<string, Network>>;
  readonly volumes?: Readonly<Record<string, Volume>>;
  readonly secrets?: Readonly<Record<string, FileObject>>;
  readonly configs?: Readonly<Record<string, FileObject>>;
}

/** `extends`, `env_file` and `label_file` are resolved, and no longer appear. */
export interface Service extends OtherKeys {
  readonly image?: string;
  readonly build?: Build;
  readonly pull_policy?: string;
  readonly platform?: string;
  readonly profiles?: readonly string[];
  /** Absent or null for the image's own; `[]` clears it. */
  readonly command?: readonly string[] | null;
  readonly entrypoint?: readonly string[] | null;
  /** Null for a variable that is named without a value and is not set: the container does not get it. */
  readonly environment?: Readonly<Record<string, string | null>>;
  readonly labels?: Strings;
  readonly annotations?: Strings;
  readonly container_name?: string;
  readonly hostname?: string;
  readonly domainname?: string;
  readonly working_dir?: string;
  readonly user?: string;
  readonly group_add?: readonly string[];
  readonly restart?: string;
  readonly scale?: number;
  readonly deploy?: Deploy;
  /** Includes what `links`, `volumes_from` and `service:NAME` imply. */
  readonly depends_on?: Readonly<Record<string, Dependency>>;
  readonly healthcheck?: Healthcheck;
  readonly stop_grace_period?: Duration;
  readonly stop_signal?: string;
  readonly init?: boolean;
  readonly tty?: boolean;
  readonly stdin_open?: boolean;

  readonly ports?: readonly Port[];
  readonly expose?: readonly string[];
  /** `{ default: null }` if the file has neither `networks` nor `network_mode`. */
  readonly networks?: Readonly<Record<string, ServiceNetwork | null>>;
  readonly network_mode?: string;
  readonly links?: readonly string[];
  readonly external_links?: readonly string[];
  /** `host=address` */
  readonly extra_hosts?: readonly string[];
  readonly dns?: readonly string[];
  readonly dns_search?: readonly string[];
  readonly dns_opt?: readonly string[];

  readonly volumes?: readonly Mount[];
  readonly volumes_from?: readonly string[];
  /** `path` or `path:options` */
  readonly tmpfs?: readonly string[];
  readonly shm_size?: Bytes;
  readonly secrets?: readonly FileReference[];
  readonly configs?: readonly FileReference[];
  readonly devices?: readonly { readonly source: string; readonly target?: string; readonly permissions?: string }[];

  readonly privileged?: boolean;
  readonly read_only?: boolean;
  readonly cap_add?: readonly string[];
  readonly cap_drop?: readonly string[];
  readonly security_opt?: readonly string[];
  readonly sysctls?: Strings;
  readonly ulimits?: Readonly<Record<string, number | { readonly soft?: number; readonly hard?: number }>>;
  readonly pid?: string;
  readonly ipc?: string;
  readonly runtime?: string;
  readonly cpus?: number;
  readonly mem_limit?: Bytes;
  readonly mem_reservation?: Bytes;
  readonly logging?: { readonly driver?: string; readonly options?: Strings };
}

export interface Build extends OtherKeys {
  /** An absolute path or a URL. */
  readonly context: string;
  /** Relative to the context, unless absolute. Absent with `dockerfile_inline`. */
  readonly dockerfile?: string;
  readonly dockerfile_inline?: string;
  readonly args?: Strings;
  readonly target?: string;
  readonly labels?: Strings;
  readonly tags?: readonly string[];
  readonly additional_contexts?: Strings;
  readonly secrets?: readonly FileReference[];
}

export interface Dependency extends OtherKeys {
  readonly condition: 'service_started' | 'service_healthy' | 'service_completed_successfully';
  /** If false, the service may be missing from the project. */
  readonly required: boolean;
  readonly restart?: boolean;
}

export interface Healthcheck extends OtherKeys {
  /** Starts with `CMD`, `CMD-SHELL` or `NONE`. */
  readonly test?: readonly string[];
  readonly interval?: Duration;
  readonly timeout?: Duration;
  readonly start_period?: Duration;
  readonly start_interval?: Duration;
  readonly retries?: number;
  readonly disable?: boolean;
}

/** A range of container ports becomes one entry for each port. */
export interface Port extends OtherKeys {
  readonly target: number;
  /** A port, or a range such as `8000-9000` from which one is chosen. */
  readonly published?: string;
  readonly host_ip?: string;
  readonly protocol: string;
  readonly mode: string;
  readonly name?: string;
  readonly app_protocol?: string;
}

export interface ServiceNetwork extends OtherKeys {
  readonly aliases?: readonly string[];
  readonly ipv4_address?: string;
  readonly ipv6_address?: string;
}

export interface Mount extends OtherKeys {
  readonly type: 'bind' | 'volume' | 'tmpfs' | 'image' | 'npipe' | 'cluster';
  /** An absolute path, or a key of the project's `volumes`. Absent for an anonymous volume. */
  readonly source?: string;
  readonly target: string;
  readonly read_only?: boolean;
  /** If `bind` is present, as it is for the short syntax, a missing source is created unless `create_host_path` is false. */
  readonly bind?: { readonly create_host_path?: false; readonly propagation?: string; readonly selinux?: string };
  readonly volume?: { readonly nocopy?: boolean; readonly subpath?: string };
  readonly tmpfs?: { readonly size?: Bytes; readonly mode?: number };
}

export interface FileReference extends OtherKeys {
  readonly source: string;
  /** May be relative or absent: a secret is then below `/run/secrets`, and a config below `/`. */
  readonly target?: string;
  readonly uid?: string;
  readonly gid?: string;
  /** Octal, such as `'0440'`. */
  readonly mode?: string;
}

export interface Deploy extends OtherKeys {
  readonly mode?: string;
  readonly replicas?: number;
  readonly labels?: Strings;
  readonly endpoint_mode?: string;
  readonly resources?: { readonly limits?: Resources; readonly reservations?: Resources };
  readonly update_config?: UpdateConfig;
  readonly rollback_config?: UpdateConfig;
  readonly restart_policy?: {
    readonly condition?: string;
    readonly delay?: Duration;
    readonly max_attempts?: number;
    readonly window?: Duration;
  };
  readonly placement?: {
    readonly constraints?: readonly string[];
    readonly preferences?: readonly { readonly spread?: string }[];
    readonly max_replicas_per_node?: number;
  };
}

export interface Resources extends OtherKeys {
  readonly cpus?: number;
  readonly memory?: Bytes;
  readonly pids?: number;
  /** A `count` of -1 means all. */
  readonly devices?: readonly (OtherKeys & { readonly capabilities?: readonly string[]; readonly count?: number })[];
}

export interface UpdateConfig extends OtherKeys {
  readonly parallelism?: number;
  readonly delay?: Duration;
  readonly failure_action?: string;
  readonly monitor?: Duration;
  readonly max_failure_ratio?: number;
  readonly order?: 'start-first' | 'stop-first';
}

interface Resource extends OtherKeys {
  /** `PROJECT_KEY` by default, or `KEY` if external. */
  readonly name: string;
  readonly external?: boolean;
  readonly driver?: string;
  readonly driver_opts?: Strings;
  readonly labels?: Strings;
}

export type Volume = Resource;

export interface Network extends Resource {
  readonly internal?: boolean;
  readonly attachable?: boolean;
  readonly enable_ipv6?: boolean;
  /** Always present, and usually empty. */
  readonly ipam?: OtherKeys & { readonly driver?: string; readonly config?: readonly OtherKeys[] };
}

/** A secret or a config. */
export interface FileObject extends Resource {
  /** An absolute path. The loader does not read it. */
  readonly file?: string;
  /** The name of a variable in `LoadedProject.environment`. */
  readonly environment?: string;
  readonly content?: string;
}

/** `file` is an absolute path, or `-` for standard input. `line` starts at 1. */
export interface Position {
  readonly file: string;
  readonly line: number;
}

/** Such as `['services', 'web', 'ports', 0, 'published']`. */
export type KeyPath = readonly (string | number)[];

export interface ComposeWarning extends Partial<Position> {
  readonly reason: string;
}

export interface LoadedProject {
  readonly project: Project;
  /** No option, variable or file names the project, so it may share its name with an unrelated one. */
  readonly isNamedAfterDirectory?: boolean;
  /** The absolute project directory. */
  readonly directory: string;
  /** The top-level Compose files, in the order in which they were merged. */
  readonly files: readonly string[];
  /** The variables used for interpolation: the caller's environment over the `.env` files. */
  readonly environment: Strings;
  /** The services that no active profile enables. */
  readonly disabledServices: readonly string[];
  readonly warnings: readonly ComposeWarning[];
  /** Returns where a key of `project` was written. For a default or a missing key, that is its nearest ancestor. */
  readonly locate: (path: KeyPath) => Position;
  /** Whether a file has this key of `project`, as opposed to a default or a missing key. */
  readonly isWritten: (path: KeyPath) => boolean;
}

export interface LoadOptions {
  /** Services that the command names, which enables their profiles. */
  readonly services?: readonly string[];
  /** Absolute. Relative paths in these options start here, and so does the search for a default file. */
  readonly workingDirectory: string;
  /** The caller's variables, including `COMPOSE_FILE` and the like, and `HOME` for `~`. */
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** `-` is standard input. If there are none, `COMPOSE_FILE` or the default file names apply. */
  readonly files?: readonly string[];
  readonly name?: string;
  readonly projectDirectory?: string;
  /** These replace `.env`. */
  readonly envFiles?: readonly string[];
  readonly profiles?: readonly string[];
}

export interface LoadPorts {
  /** Returns undefined if nothing exists at the absolute path. */
  kindOf(path: string): Promise<'file' | 'directory' | undefined>;
  /** Reads an absolute path, or standard input for `-`. May stop once it has more than `maxBytes`. */
  read(path: string, maxBytes: number): Promise<Uint8Array>;
}

/** A project that cannot be loaded or converted. The message is one line: `FILE:LINE: REASON`. */
export class ComposeError extends Error {
  readonly file: string | undefined;
  readonly line: number | undefined;

  constructor(
    readonly reason: string,
    { file, line }: Partial<Position> = {},
  ) {
    const place = file === undefined ? '' : `${file}${line === undefined ? '' : `:${line}`}: `;
    super((place + reason).replace(/\p{Cc}+/gu, ' '));
    this.file = file;
    this.line = line;
  }
}
