/**
 * A fleet's settings: flags of hosts, gateways and node agents, with the files that they name. Control-plane nodes keep
 * them on disk and not in the store, because they contain the store's encryption keys, and because a setting that stops
 * the API must be reversible without the API.
 */

/** The values of each flag, such as `--dns`, in the order given. A flag without a value has an empty list. */
export type SettingFlags = Readonly<Record<string, readonly string[]>>;

export interface SettingValues {
  /** The value of a flag that names a file is a key of `files`. */
  readonly flags: SettingFlags;
  /** File contents by name. Workers receive none. */
  readonly files: Readonly<Record<string, string>>;
}

export interface FleetSettings extends SettingValues {
  /** Increases with each change. It is 0 in a cluster that was created before fleets had settings. */
  readonly revision: number;
  /** The machine on which the change was made. It orders two changes that were made at the same time. */
  readonly changedOn?: string | undefined;
  /** On a worker or non-voting node: the era of the node that sent the settings. A restore may lower the revision. */
  readonly era?: number | undefined;
  /** On a worker: the settings of its machine record, which it cannot read itself. */
  readonly machineFlags?: SettingFlags | undefined;
  /** Set on the workers that restart their agents after the others of their site. */
  readonly isSecondWave?: true | undefined;
}

export const SETTINGS_BYTES_MAX = 1024 * 1024;

export const isNewer = (a: FleetSettings, b: FleetSettings): boolean =>
  a.revision === b.revision ? (a.changedOn ?? '') > (b.changedOn ?? '') : a.revision > b.revision;

const isObject = (value: unknown): value is object =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** Flags become arguments of a process, which cannot contain NUL. */
export const isSettingFlags = (flags: unknown): flags is SettingFlags =>
  isObject(flags) &&
  Object.entries(flags).every(
    ([flag, values]) =>
      /^--[a-z][-a-z0-9]*$/.test(flag) &&
      Array.isArray(values) &&
      values.every((value) => typeof value === 'string' && !value.includes('\0')),
  );

/** Root writes the files into the processes' directories, so no name may be a path. */
export function isFleetSettings(value: unknown): value is FleetSettings {
  if (!isObject(value)) return false;
  const { revision, flags, files, machineFlags = {} }: Partial<FleetSettings> = value;
  return (
    Number.isSafeInteger(revision) &&
    isSettingFlags(flags) &&
    isSettingFlags(machineFlags) &&
    isObject(files) &&
    Object.entries(files).every(([name, text]) => /^(setting|audit)-[-.\w]+$/.test(name) && typeof text === 'string')
  );
}
