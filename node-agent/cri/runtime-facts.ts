/** Finds out what a CRI runtime supports, and where it looks for CNI plug-ins. */
import { agentLimits } from '../agent-limits.js';
import { existsSync } from 'node:fs';
import { RuntimeError, type RuntimeInfo } from '../containers/container-runtime.js';
import { type CriClient, isUnimplemented } from './cri-client.js';
import { readHugePages, readMachineFacts } from './machine-facts.js';
import { cri } from './methods.js';

export interface RuntimeFacts {
  readonly info: RuntimeInfo;
  /** A runtime without it would ignore CDI devices. */
  readonly hasCdi: boolean;
  readonly cni: { readonly binDirectory: string; readonly configDirectory: string };
}

/** The part of containerd's configuration that its verbose status shows. CRI-O's has none of these fields. */
interface Settings {
  readonly containerd?: {
    readonly defaultRuntimeName?: string;
    readonly runtimes?: Readonly<Record<string, { readonly options?: { readonly SystemdCgroup?: boolean } | null }>>;
  };
  readonly cni?: { readonly binDir?: string; readonly binDirs?: readonly string[] | null; readonly confDir?: string };
  readonly enableCDI?: boolean;
  readonly enableSelinux?: boolean;
  readonly disableApparmor?: boolean;
  readonly disableHugetlbController?: boolean;
  readonly disableProcMount?: boolean;
}

/** Parses an entry of a verbose status, whose format is up to the runtime. */
export function parseInfo<T>(text: string | undefined): Partial<T> {
  try {
    return JSON.parse(text ?? '') ?? {};
  } catch {
    return {};
  }
}

/** Returns the message of a condition, such as `NetworkReady`, that is not true. */
export async function findUnreadiness(client: CriClient, type: string): Promise<string | undefined> {
  const { status } = await client.call(cri.status, {}, { deadlineMs: agentLimits.runtimeStatusMs });
  const condition = status?.conditions?.find((candidate) => candidate.type === type);
  return condition?.isTrue ? undefined : (condition?.message ?? `${type} is false`);
}

/** containerd reports it only from version 2 on. */
async function cgroupDriverOf(client: CriClient, { containerd }: Settings): Promise<RuntimeInfo['cgroupDriver']> {
  try {
    const { linux } = await client.call(cri.runtimeConfig, {});
    if (linux) return linux.usesCgroupfs ? 'cgroupfs' : 'systemd';
  } catch (error) {
    if (!isUnimplemented(error)) throw error;
  }
  return containerd?.runtimes?.[containerd.defaultRuntimeName ?? '']?.options?.SystemdCgroup ? 'systemd' : 'cgroupfs';
}

/** Throws RuntimeError. */
export async function queryRuntimeFacts(client: CriClient): Promise<RuntimeFacts> {
  const [{ name = 'cri', version = '' }, status, { filesystems }] = await Promise.all([
    client.call(cri.version, {}),
    client.call(cri.status, { verbose: true }),
    client.call(cri.imageFilesystems, {}),
  ]);
  const settings = parseInfo<Settings>(status.info?.['config']);
  if (settings.disableProcMount)
    throw new RuntimeError(
      'invalid',
      `${name} would not mask /proc in containers: remove disable_proc_mount from its configuration`,
    );
  const isContainerd = name === 'containerd';
  const handlers = (status.handlers ?? []).map((handler) => ({
    name: handler.name ?? '',
    hasRecursiveReadOnly: handler.features?.recursiveReadOnly ?? false,
    hasUserNamespaces: handler.features?.userNamespaces ?? false,
  }));
  const machine = readMachineFacts();
  const hugePages = settings.disableHugetlbController ? undefined : readHugePages();
  const imageDirectory = filesystems?.[0]?.id?.mountpoint;
  const info: RuntimeInfo = {
    ...machine,
    name,
    version: version.replace(/^v/, ''),
    cgroupDriver: await cgroupDriverOf(client, settings),
    hasAppArmor: machine.hasAppArmor && !settings.disableApparmor,
    hasSeLinux: existsSync('/sys/fs/selinux/enforce') && (!isContainerd || settings.enableSelinux === true),
    hasRecursiveReadOnly: handlers.some((handler) => handler.name === '' && handler.hasRecursiveReadOnly),
    hasSupplementalGroupsPolicy: status.features?.supplementalGroupsPolicy ?? false,
    ...(handlers.length > 0 && { handlers: handlers.sort((a, b) => (a.name < b.name ? -1 : 1)) }),
    ...(hugePages && { hugePages }),
    ...(imageDirectory && { imageDirectory }),
  };
  const { binDir, binDirs, confDir } = settings.cni ?? {};
  const cni = { binDirectory: binDir || binDirs?.[0] || '/opt/cni/bin', configDirectory: confDir || '/etc/cni/net.d' };
  return { info, cni, hasCdi: !isContainerd || settings.enableCDI === true };
}
