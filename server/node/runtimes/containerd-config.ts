/** Writes the configuration of the containerd that Troupe runs. Pure. */
import path from 'node:path';
import { isAtLeast } from '../../dependencies/inspect-dependency.js';

/** Built by the agent. The domain is reserved, so no registry can supply another one. */
export const SANDBOX_IMAGE = 'troupe.invalid/pause:1';
/** containerd's usual place for the mirrors and CAs of registries. It reads them at each pull. */
const REGISTRY_HOSTS = '/etc/containerd/certs.d';
/** Where installers put CNI plug-ins, and where Debian and Fedora do. Before 2.1, containerd searches only one. */
const CNI_PROGRAMS = ['/opt/cni/bin', '/usr/lib/cni', '/usr/libexec/cni'];
const CNI_CONFIGS = '/etc/cni/net.d';

/** A low-level runtime that a RuntimeClass can name. */
export interface Handler {
  readonly name: string;
  /** Names the shim, such as `io.containerd.runc.v2`. */
  readonly type: string;
  /** The program with runc's command line, for runc's shim. */
  readonly program?: string;
}

export interface ContainerdSettings {
  readonly version: string;
  /** For what must survive a reboot. */
  readonly directory: string;
  /** For what must not. */
  readonly runDirectory: string;
  readonly socketPath: string;
  readonly snapshotter: string;
  readonly handlers: readonly Handler[];
  /** The machine's installed CNI plug-in connects the pods, instead of Troupe's. */
  readonly isNetworkExternal?: boolean;
  readonly hasSystemd: boolean;
  readonly hasSeLinux: boolean;
  /** Requires CAP_SYS_RESOURCE, which nested environments may lack. */
  readonly canLowerOomScore: boolean;
}

type Value = string | number | boolean | readonly string[] | undefined;
type Table = readonly [name: string, values: Readonly<Record<string, Value>>];

/** They would use memory, probe for file systems, or write outside the directories. */
const UNUSED_PLUGINS = [
  ...['aufs', 'blockfile', 'btrfs', 'devmapper', 'erofs', 'zfs'].map((name) => `snapshotter.v1.${name}`),
  'internal.v1.opt',
  'internal.v1.restart',
  'internal.v1.tracing',
  'monitor.container.v1.restart',
  'tracing.processor.v1.otlp',
].map((name) => `io.containerd.${name}`);

/** JSON's strings, numbers and lists are valid TOML. */
function tableText([name, values]: Table): string {
  const lines = Object.entries(values).flatMap(([key, value]) =>
    value === undefined ? [] : `${key} = ${JSON.stringify(value)}`,
  );
  return [...(name ? [`\n[${name}]`] : []), ...lines].join('\n');
}

function handlerTables(plugin: string, { handlers, hasSystemd, runDirectory }: ContainerdSettings): Table[] {
  return handlers.flatMap(({ name, type, program }): Table[] => {
    const table = `${plugin}.containerd.runtimes.${JSON.stringify(name)}`;
    const options = { BinaryName: program, SystemdCgroup: hasSystemd, Root: path.join(runDirectory, name) };
    return [[table, { runtime_type: type }], ...(program ? [[`${table}.options`, options] as const] : [])];
  });
}

export function containerdConfig(settings: ContainerdSettings): string {
  const { version, directory, runDirectory, snapshotter, canLowerOomScore } = settings;
  const has = (least: string) => isAtLeast(version, least);
  const plugin = (name: string) => `plugins."io.containerd.${name}"`;
  const runtime = plugin(has('2') ? 'cri.v1.runtime' : 'grpc.v1.cri');
  const images = has('2') ? plugin('cri.v1.images') : runtime;
  const bins = settings.isNetworkExternal ? CNI_PROGRAMS : [path.join(directory, 'cni', 'bin')];
  const tables: Table[] = [
    [
      '',
      {
        version: has('2') ? 3 : 2,
        root: path.join(directory, 'root'),
        state: path.join(runDirectory, 'state'),
        oom_score: canLowerOomScore ? -999 : undefined,
        disabled_plugins: UNUSED_PLUGINS,
      },
    ],
    ['grpc', { address: settings.socketPath }],
    ['debug', { level: 'warn' }],
    [plugin('nri.v1.nri'), { disable: true }],
    [
      runtime,
      {
        sandbox_image: has('2') ? undefined : SANDBOX_IMAGE,
        restrict_oom_score_adj: !canLowerOomScore,
        // The daemons of Multus, Cilium and Istio look for the pods' network namespaces in /run/netns.
        netns_mounts_under_state_dir: !settings.isNetworkExternal,
        // As in Docker and in containerd 2.
        enable_unprivileged_ports: true,
        enable_unprivileged_icmp: true,
        enable_selinux: settings.hasSeLinux,
        enable_cdi: has('1.7') || undefined,
        disable_hugetlb_controller: false,
      },
    ],
    [
      `${runtime}.cni`,
      {
        conf_dir: settings.isNetworkExternal ? CNI_CONFIGS : path.join(directory, 'cni', 'net.d'),
        ...(has('2.1') ? { bin_dirs: bins } : { bin_dir: bins[0] }),
        use_internal_loopback: has('2') || undefined,
      },
    ],
    [`${runtime}.containerd`, { default_runtime_name: 'runc', snapshotter: has('2') ? undefined : snapshotter }],
    ...handlerTables(runtime, settings),
    ...(has('2')
      ? ([
          [images, { snapshotter, use_local_image_pull: has('2.1') || undefined }],
          [`${images}.pinned_images`, { sandbox: SANDBOX_IMAGE }],
        ] as const)
      : []),
    [`${images}.registry`, { config_path: REGISTRY_HOSTS }],
  ];
  return `# Written by Troupe for containerd ${version}, and replaced at each start.\n${tables.map(tableText).join('\n')}\n`;
}
