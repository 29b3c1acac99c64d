/** The files and command lines of a single-node Kubernetes cluster. Pure. */
import { type ComponentFlags } from '../../../../harness/programs/kubernetes/control-plane.js';

export const DIRECTORY = '/var/lib/cluster';
export const RUNTIME_SOCKET = '/run/cri/containerd.sock';
export const PAUSE_IMAGE = 'troupe/test-pause:1';

export interface NodeSettings {
  readonly address: string;
  readonly podCidr: string;
  readonly cniPlugins: string;
  /** The parent cgroup of all containers. */
  readonly cgroup: string;
}

/** By their names in DIRECTORY. */
export function filesOf({ address, podCidr, cniPlugins, cgroup }: NodeSettings): Record<string, string> {
  const ipam = { type: 'host-local', ranges: [[{ subnet: podCidr }]], routes: [{ dst: '0.0.0.0/0' }] };
  return {
    'pods.conflist': JSON.stringify({ cniVersion: '0.4.0', name: 'pods', plugins: [{ type: 'ptp', ipam }] }),
    'containerd.toml': `version = 2
      root = "/var/lib/containerd"
      state = "/run/cri"
      grpc.address = "${RUNTIME_SOCKET}"
      disabled_plugins = ["io.containerd.internal.v1.opt"] # It would write to the host's /opt.
      [plugins."io.containerd.grpc.v1.cri"]
      sandbox_image = "${PAUSE_IMAGE}"
      restrict_oom_score_adj = true # Root may lack CAP_SYS_RESOURCE.
      disable_apparmor = true # It would load a profile into the host's kernel.
      cni = { bin_dir = "${cniPlugins}", conf_dir = "${DIRECTORY}" }`,
    'kubelet.yaml': JSON.stringify({
      apiVersion: 'kubelet.config.k8s.io/v1beta1',
      kind: 'KubeletConfiguration',
      authentication: { anonymous: { enabled: true }, webhook: { enabled: false } },
      authorization: { mode: 'AlwaysAllow' },
      containerRuntimeEndpoint: `unix://${RUNTIME_SOCKET}`,
      // The kernel is the host's, so the kubelet must not tune it, or manage any cgroups but its containers'.
      protectKernelDefaults: true,
      cgroupsPerQOS: false,
      enforceNodeAllocatable: [],
      cgroupRoot: cgroup,
      oomScoreAdj: 0,
      failCgroupV1: false,
      failSwapOn: false,
      volumePluginDir: `${DIRECTORY}/volume-plugins`,
      resolvConf: '',
      // The disk is the host's too, and a removed image could not be pulled again.
      evictionHard: { 'memory.available': '100Mi' },
      imageGCHighThresholdPercent: 100,
    }),
    'kube-proxy.yaml': JSON.stringify({
      apiVersion: 'kubeproxy.config.k8s.io/v1alpha1',
      kind: 'KubeProxyConfiguration',
      clientConnection: { kubeconfig: `${DIRECTORY}/admin.kubeconfig` },
      mode: 'nftables',
      clusterCIDR: podCidr,
      nodePortAddresses: [`${address}/32`],
      oomScoreAdj: 0,
      // Zero leaves the kernel's settings alone.
      conntrack: { maxPerCore: 0, min: 0, tcpEstablishedTimeout: '0s', tcpCloseWaitTimeout: '0s' },
    }),
  };
}

/** The kubelet requires these values. It sees them in files that hide the host's real settings. */
const KERNEL_SETTINGS = {
  'vm/overcommit_memory': 1,
  'vm/panic_on_oom': 0,
  'kernel/panic': 10,
  'kernel/panic_on_oops': 1,
  'kernel/keys/root_maxkeys': 1_000_000,
  'kernel/keys/root_maxbytes': 25_000_000,
};

/** A shell script for the machine's namespaces, after each boot. */
export const prepareMachine = ({ address, podCidr }: NodeSettings): string =>
  [
    ...Object.entries(KERNEL_SETTINGS).map(
      ([name, value], index) =>
        `echo ${value} > /run/sysctl${index}; mount --bind /run/sysctl${index} /proc/sys/${name}`,
    ),
    'mkdir -p /var/lib/log /var/lib/kubelet; mount --bind /var/lib/log /var/log',
    'mount --bind /var/lib/kubelet /var/lib/kubelet; mount --make-shared /var/lib/kubelet',
    "nft 'add table ip pods; add chain ip pods out { type nat hook postrouting priority srcnat; }'",
    `nft add rule ip pods out ip saddr ${podCidr} ip daddr ${address.replace(/\d+\.\d+$/, '0.0/16')} masquerade`,
  ].join('\n');

export const CONTAINERD_FLAGS = `--config ${DIRECTORY}/containerd.toml --log-level warn`;

export const CONTROL_PLANE_FLAGS: ComponentFlags = {
  'kube-apiserver': ['--kubelet-preferred-address-types=InternalIP'],
  'kube-controller-manager': [],
  'kube-scheduler': [],
};

export const kubeletFlags = ({ address }: NodeSettings): string =>
  `--kubeconfig ${DIRECTORY}/admin.kubeconfig --config ${DIRECTORY}/kubelet.yaml --node-ip ${address}`;

export const KUBE_PROXY_FLAGS = `--config ${DIRECTORY}/kube-proxy.yaml`;
