/**
 * The commands that run a cluster's processes: `up`, `host`, `gateway` and `node`. A fleet derives its settings from
 * them.
 */
import { type Command, InvalidArgumentError, Option } from 'commander';
import { examples } from '../../server/process/command-line.js';
import { evictionDefaults } from '../../server/node/eviction-defaults.js';
import { shownExample } from '../../server/process/installation.js';
import { withAccessFlags, withAdmissionFlags, withAuditFlags, withTokenFlags } from '../flags/access-flags.js';
import { withBalancerPool } from '../flags/balancer-pool-flag.js';
import { withEdgeFlags } from '../flags/edge-flags.js';
import { addEncryptionFlag } from '../flags/encryption-flag.js';
import { withNodeGrace } from '../flags/node-grace-flag.js';
import { withNodeRegistration } from '../flags/node-registration-flags.js';
import { withPodRangeFlags } from '../flags/pod-range-flags.js';
import { folderName, upTo, withCertificateYears } from '../flags/shared-flags.js';

const seccompHelp = 'runs containers that name no seccomp profile without any, as a kubelet does';
const sysctlsHelp = 'what pods may set on this machine besides the safe ones, e.g. net.core.somaxconn,kernel.msg*';
const reservedHelp =
  'what of this machine its pods leave to others, besides what a kubelet keeps free, e.g. cpu=500m,memory=1Gi';
const providersHelp =
  "programs that give logins for registries, as clouds have them: a kubelet's CredentialProviderConfig";
const evictionHelp = (byDefault: string) =>
  `how little may be left before pods are evicted, as a kubelet's: other signals aren't watched then (default: ${byDefault})`;
const shutdownHelp =
  "how long this machine's shutdown waits until its pods have ended, e.g. 30s; takes root and systemd (default: not at all)";
const dnsHelp =
  "who answers pods' names: the node, or only the pods behind kube-system/kube-dns, such as CoreDNS (default: node)";
const dnsUpstreamHelp =
  "whom pods' DNS asks for names outside the cluster: ADDRESS, or DOMAIN=ADDRESS for one domain (default: whom the machine asks)";

const wholeNumber = upTo(10_000);
const schedulerConfigHelp = 'scheduling profiles: a KubeSchedulerConfiguration (docs/scheduling.md)';

const serviceRangeHelp =
  'the addresses of Services in a new cluster (default: 10.96.0.0/12, or others where this machine has a network there)';
const secondRangeHelp = '10.96.0.0/12,fd00:10:96::/112 gives Services and pods addresses of IPv6, too';
const networkHelp = 'whether Service addresses route to pods (default: as at the last start; on in a new cluster)';
const serviceDriverHelp =
  'what leads from Services to their pods: the IPVS of the kernel, or nftables (default: as at the last start; IPVS where a new node has it)';
const edgeHelp = 'whether Ingresses route to Services (default: as at the last start; on in a new cluster)';
const rebalanceHelp =
  'evicts pods from overfull nodes and those that they may not be on any more, where a better place is free';

export function addUp(program: Command): void {
  const up = program
    .command('up', { isDefault: true })
    .description('Starts a one-node cluster in this process, or attaches to the one that runs in the data folder.')
    .option('--data <dir>', "the cluster's state, certificates and kubeconfig", folderName, './.troupe')
    .option(
      '--api <host:port>',
      'where the API listens; port 0 picks a free one, and the port of the last start is kept (default 127.0.0.1:6443, or the next free port)',
      hostAndPort,
    )
    .option(
      '--runtime <name>',
      'what runs containers: docker or simulated (default: docker where it answers)',
      runtimeName,
    )
    .option('--nodes <count>', 'how many simulated nodes (default: 1, or as many as --node-shapes counts)', wholeNumber)
    .option('--node-shapes <file>', 'what simulated nodes are like: YAML with sizes, zones, taints, delays, failures')
    .option('--allowed-unsafe-sysctls <list>', sysctlsHelp)
    .option('--no-seccomp-default', seccompHelp)
    .option('--system-reserved <list>', reservedHelp)
    .option('--image-credential-provider-config <file>', providersHelp)
    .option('--image-credential-provider-bin-dir <folder>', 'where these programs are')
    .option('--eviction-hard <list>', evictionHelp(evictionDefaults.up))
    .option('--shutdown-grace-period <duration>', shutdownHelp)
    .addOption(new Option('--dns <server>', dnsHelp).choices(['node', 'external']))
    .option('--dns-upstream <list>', dnsUpstreamHelp)
    .option('--demo', 'runs deploy/examples/hello.yaml and prints a URL whose page shows which pod answered', false)
    .option('--yes', 'installs what is missing without asking', false)
    .option('--bus <url>', 'NATS instead of messages within the process, e.g. nats://127.0.0.1:4222 (with --store)')
    .option('--store <url>', 'Redis instead of a file in the data folder, e.g. redis://127.0.0.1:6379 (with --bus)')
    .option('--store-ca-file <file>', 'the CA of a Redis with TLS (rediss://…)')
    .option(
      '--cluster <name>',
      "its name in kubeconfigs instead of its folder's; with --bus and --store, which cluster on these",
      'troupe',
    )
    .option('--allow-chaos', 'with --bus: allows fault injection (troupe chaos)')
    .option('--scheduler-config <file>', schedulerConfigHelp)
    .option('--rebalance', rebalanceHelp)
    .addOption(authorizationOption())
    .addOption(new Option('--network <switch>', networkHelp).choices(['on', 'off']))
    .option('--service-cidr <ranges>', `${serviceRangeHelp}; ${secondRangeHelp}`)
    .addOption(new Option('--service-driver <name>', serviceDriverHelp).choices(['ipvs', 'nftables']))
    .addOption(new Option('--edge <switch>', edgeHelp).choices(['on', 'off']))
    .option('-d, --detach', 'ends when the cluster is ready, which runs on in the background')
    .option('--kubeconfig-merge', 'adds the cluster to your own kubeconfig (~/.kube/config, or the one of KUBECONFIG)')
    .addHelpText(
      'after',
      examples('up', [
        '',
        '--demo',
        '--runtime simulated --nodes 100',
        `--nodes 1000 --node-shapes ${shownExample('node-shapes.yaml')}`,
        '--data /var/lib/troupe --api 0.0.0.0:6443',
        '--bus nats://127.0.0.1:4222 --store redis://127.0.0.1:6379',
      ]),
    )
    .action(async (options) => (await import('./up/up.js')).up(options));
  // Added last, because the help lists flags in this order.
  addEncryptionFlag(withEdgeFlags(withBalancerPool(withNodeGrace(withAccessFlags(up)))));
}

/** Named as in kube-apiserver. */
function authorizationOption(more = ''): Option {
  const help =
    'RBAC (default in new clusters): users and pods may do what roles allow; AlwaysAllow: whoever is authenticated may do everything';
  return new Option('--authorization-mode <mode>', help + more).choices(['AlwaysAllow', 'RBAC', 'Node,RBAC']);
}

/** Adds the flags that every process of a multi-process cluster has. Node agents do not use the store. */
function ofCluster(command: Command, reachesStore: boolean): Command {
  command
    .requiredOption('--bus <url>', 'NATS, several servers by commas: nats://[USER@]HOST:4222')
    .option('--cluster <name>', 'which cluster on that NATS and that Redis', 'troupe')
    .option(
      '--name <name>',
      "this process's name in the cluster: unique in its role, the same after a restart (default: the machine's)",
    )
    .option('--bus-password-file <file>', "the password of NATS' user; or set TROUPE_BUS_PASSWORD")
    .option(
      '--bus-nkey-file <file>',
      "the seed of NATS' user, as `troupe rights` makes it, instead of a user and a password",
    )
    .option('--bus-creds-file <file>', 'a credentials file of NATS, instead of a user and a password')
    .option('--ca-file <file>', 'the CA of a NATS with TLS (tls://…)')
    .option('--allow-chaos', 'allows fault injection if the cluster was created with this flag (troupe chaos)');
  if (reachesStore)
    addEncryptionFlag(withCertificateYears(command), '; the same for all hosts and gateways')
      .requiredOption('--store <url>', 'Redis: redis://[USER@]HOST:6379[/DB], or rediss:// for TLS')
      .option('--store-password-file <file>', "the password of Redis' user; or set TROUPE_STORE_PASSWORD")
      .option('--store-ca-file <file>', 'the CA of a Redis with TLS (rediss://…)')
      .option(
        '--durability <level>',
        'what an acknowledgement is worth: memory, fsync or replicated',
        durability,
        'fsync',
      )
      .option('--replicas <count>', 'how many replicas confirm each commit, with --durability replicated', wholeNumber);
  return command;
}

export function addRoles(program: Command): void {
  const host = withBalancerPool(withNodeGrace(withPodRangeFlags(ofCluster(program.command('host'), true))));
  withAuditFlags(withTokenFlags(withAdmissionFlags(host)))
    .description('Runs actors: the control plane is as many of these as you start.')
    .option('--data <dir>', 'where its log goes', folderName, './.troupe/host')
    .option('--scheduler-config <file>', `${schedulerConfigHelp}; the same for all hosts`)
    .option('--rebalance', `${rebalanceHelp}; the same for all hosts`)
    .option('--service-cidr <range>', serviceRangeHelp)
    .addOption(new Option('--edge <switch>', edgeHelp).choices(['on', 'off']))
    .addHelpText(
      'after',
      examples('host', ['--name host-1 --bus nats://127.0.0.1:4222 --store redis://127.0.0.1:6379']),
    )
    .action(async (options) => (await import('../../server/cluster/host.js')).host(options));
  withAccessFlags(ofCluster(program.command('gateway'), true))
    .description('Serves the Kubernetes API; start as many as you like.')
    .option('--data <dir>', 'where its log and the kubeconfig go', folderName, './.troupe/gateway')
    .option('--api <host:port>', 'where the API listens (default 127.0.0.1:6443)', hostAndPort)
    .option(
      '--service-cidr <ranges>',
      `${secondRangeHelp}; the first range is the cluster's own; the same for all gateways`,
    )
    .option(
      '--apiserver-cert-extra-sans <list>',
      'more names and addresses by which clients reach it, such as those of a load balancer',
    )
    .addOption(authorizationOption('; the same for all gateways'))
    .addHelpText(
      'after',
      examples('gateway', ['--bus nats://127.0.0.1:4222 --store redis://127.0.0.1:6379 --api 0.0.0.0:6443']),
    )
    .action(async (options) => (await import('../../server/cluster/gateway.js')).gateway(options));
  withNodeRegistration(withEdgeFlags(ofCluster(program.command('node'), false)))
    .description("Runs this machine's containers; it dials out to NATS, and nothing dials in.")
    .option('--data <dir>', 'what it keeps: its pods, volumes and log', folderName, './.troupe/node')
    .option(
      '--runtime <name>',
      'what runs containers: docker or simulated (default: docker where it answers)',
      runtimeName,
    )
    .option('--nodes <count>', 'how many simulated nodes (default: 1, or as many as --node-shapes counts)', wholeNumber)
    .option('--node-shapes <file>', 'what simulated nodes are like: YAML with sizes, zones, taints, delays, failures')
    .option('--allowed-unsafe-sysctls <list>', sysctlsHelp)
    .option('--no-seccomp-default', seccompHelp)
    .option('--system-reserved <list>', reservedHelp)
    .option('--image-credential-provider-config <file>', providersHelp)
    .option('--image-credential-provider-bin-dir <folder>', 'where these programs are')
    .option('--eviction-hard <list>', evictionHelp(evictionDefaults.node))
    .option('--shutdown-grace-period <duration>', shutdownHelp)
    .addOption(new Option('--dns <server>', dnsHelp).choices(['node', 'external']))
    .option('--dns-upstream <list>', dnsUpstreamHelp)
    .addOption(new Option('--network <switch>', networkHelp).choices(['on', 'off']))
    .addOption(new Option('--service-driver <name>', serviceDriverHelp).choices(['ipvs', 'nftables']))
    .option('--yes', 'installs what is missing without asking', false)
    .addHelpText(
      'after',
      examples('node', [
        '--bus nats://10.0.0.1:4222',
        '--bus nats://10.0.0.1:4222 --runtime simulated --nodes 50 --name sim',
      ]),
    )
    .action(async (options) => (await import('../../server/cluster/node.js')).node(options));
}

function durability(text: string): string {
  if (!['memory', 'fsync', 'replicated'].includes(text))
    throw new InvalidArgumentError('It is memory, fsync or replicated.');
  return text;
}

function hostAndPort(text: string): { host: string; port: number } {
  const match = /^(?:\[([^\]]+)\]|([^:]*)):(\d{1,5})$/.exec(text);
  const port = Number(match?.[3]);
  if (!match || port > 65_535) throw new InvalidArgumentError('It is HOST:PORT, e.g. 127.0.0.1:6443 or [::1]:0.');
  return { host: match[1] ?? match[2] ?? '', port };
}

function runtimeName(text: string): string {
  if (text !== 'docker' && text !== 'simulated') throw new InvalidArgumentError('It is docker or simulated.');
  return text;
}
