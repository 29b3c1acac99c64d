/** The files and command lines of a single-node Kubernetes cluster. Pure. */
import { API_PORT } from '../lab-cluster.js';

export const DIRECTORY = '/var/lib/cluster';
export const RUNTIME_SOCKET = '/run/cri/containerd.sock';
export const PAUSE_IMAGE = 'troupe/test-pause:1';
/** kube-apiserver makes this file, which has its certificate and that certificate's CA. */
export const CERTIFICATE = `${DIRECTORY}/apiserver.crt`;

export interface NodeSettings {
  readonly address: string;
  readonly podCidr: string;
  readonly cniPlugins: string;
  /** The parent cgroup of all containers. */
  readonly cgroup: string;
}

const KUBECONFIG = `--kubeconfig ${DIRECTORY}/admin.kubeconfig`;

export const kubeconfigOf = (name: string, address: string, caPem: string, token: string): object => ({
  apiVersion: 'v1',
  kind: 'Config',
  'current-context': name,
  contexts: [{ name, context: { cluster: name, user: name } }],
  clusters: [
    { name, cluster: { server: `https://${address}:${API_PORT}`, 'certificate-authority-data': btoa(caPem) } },
  ],
  users: [{ name, user: { token } }],
});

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

/** The flags of the programs that start first. */
export const serverFlags = ({ address }: NodeSettings): Record<string, string> => ({
  containerd: `--config ${DIRECTORY}/containerd.toml --log-level warn`,
  etcd: `--data-dir ${DIRECTORY}/etcd --listen-client-urls http://127.0.0.1:2379 --advertise-client-urls http://127.0.0.1:2379
    --listen-peer-urls http://127.0.0.1:2380 --initial-advertise-peer-urls http://127.0.0.1:2380
    --initial-cluster default=http://127.0.0.1:2380`,
  'kube-apiserver': `--etcd-servers http://127.0.0.1:2379 --cert-dir ${DIRECTORY} --advertise-address ${address}
    --secure-port ${API_PORT} --service-cluster-ip-range 10.96.0.0/16 --authorization-mode RBAC
    --token-auth-file ${DIRECTORY}/tokens.csv --service-account-issuer https://kubernetes.default.svc
    --service-account-key-file ${DIRECTORY}/accounts.key --service-account-signing-key-file ${DIRECTORY}/accounts.key
    --kubelet-preferred-address-types InternalIP`,
});

/** The flags of the programs that need the API. */
export const clientFlags = ({ address }: NodeSettings): Record<string, string> => ({
  'kube-controller-manager': `${KUBECONFIG} --leader-elect=false --secure-port 0 --root-ca-file ${CERTIFICATE}
    --service-account-private-key-file ${DIRECTORY}/accounts.key --flex-volume-plugin-dir ${DIRECTORY}/volume-plugins`,
  'kube-scheduler': `${KUBECONFIG} --leader-elect=false --secure-port 0`,
  kubelet: `${KUBECONFIG} --config ${DIRECTORY}/kubelet.yaml --node-ip ${address}`,
  'kube-proxy': `--config ${DIRECTORY}/kube-proxy.yaml`,
});
