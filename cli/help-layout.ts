/** The layout of `--help`: its width, and the headings under which commands and flags are listed. */
import { type Command, Help } from 'commander';

const WIDTH_MAX = 100;
/** Narrower terminals wrap the lines themselves. */
const WIDTH_MIN = 80;
/** A longer flag gets a line of its own, so that it does not narrow every description. */
const FLAG_WIDTH_MAX = 32;

const COMMAND_GROUPS: Readonly<Record<string, readonly string[]>> = {
  'Single-node cluster commands:': ['up', 'down', 'restart', 'status', 'test-cluster'],
  'Workload commands:': [
    'dashboard',
    'k',
    'stack',
    'image',
    'volume',
    'helm',
    'addon',
    'extension',
    'logs',
    'problems',
    'top',
  ],
  'Multi-node cluster commands:': [
    'init',
    'join',
    'machines',
    'enrolment',
    'sites',
    'settings',
    'upgrade',
    'shards',
    'change-address',
    'change-runtime',
    'run',
    'reset',
  ],
  'Multi-cluster commands:': ['federation'],
  'Backup and recovery commands:': ['backup', 'restore', 'store'],
  'Security commands:': ['user', 'access', 'certs'],
  'Troubleshooting commands:': [
    'doctor',
    'support-bundle',
    'explain-placement',
    'monitoring',
    'network',
    'edge',
    'actors',
    'chaos',
  ],
  'Manual installation commands:': ['host', 'gateway', 'node', 'keeper', 'rights'],
  'Other commands:': ['completion', 'version'],
};

/** For the server processes. Flags that match no pattern are the everyday ones, which are listed first. */
const FLAG_GROUPS: Readonly<Record<string, RegExp>> = {
  'Node options:':
    /^(node-(shapes|labels|taints|external-ip|container)|allowed-unsafe|no-seccomp|system-reserved|image-|max-concurrent-image-|eviction-|shutdown-|log-)/,
  'Scheduling options:': /^(scheduler-|rebalance|node-monitor-|fast-replacement)/,
  'Network options:': /^(network|dns|service-(cidr|driver|proxy)|load-balancer|(cluster|node)-cidr)/,
  'Ingress proxy options:': /^edge/,
  'Dashboard options:': /^(no-)?dashboard/,
  'Helm options:': /^helm/,
  'Authentication and authorization options:': /^(auth|token-|requestheader-|service-account-)/,
  'Admission options:': /admission/,
  'Audit options:': /^audit-/,
  'Recovery options:': /^(stall-limit|no-controllers)/,
  'Tracing options:': /^tracing-/,
  'Encryption and certificate options:': /^(encryption-|certificate-|apiserver-cert-)/,
  'NATS and Redis options:': /^(bus|store|ca-file|durability|replicas|allow-chaos)/,
};

export const CLUSTER_OPTIONS = 'Cluster options:';
const HEADINGS = [...Object.keys(COMMAND_GROUPS), CLUSTER_OPTIONS, ...Object.keys(FLAG_GROUPS)];
const defaultHelp = Help.prototype;

/** Call before adding subcommands, which inherit the layout. */
export function withHelpLayout(program: Command): Command {
  const widthOf = ({ columns }: NodeJS.WriteStream) => Math.max(WIDTH_MIN, Math.min(columns || WIDTH_MAX, WIDTH_MAX));
  return program
    .helpOption('-h, --help', 'Show this help')
    .configureOutput({ getOutHelpWidth: () => widthOf(process.stdout), getErrHelpWidth: () => widthOf(process.stderr) })
    .configureHelp({
      longestOptionTermLength: (command, help) =>
        Math.min(FLAG_WIDTH_MAX, defaultHelp.longestOptionTermLength.call(help, command, help)),
      formatItem(term, width, description, help) {
        const item = (text: string) => defaultHelp.formatItem.call(help, text, width, description, help);
        return term.length > width && description ? `  ${term}\n${item('')}` : item(term);
      },
      boxWrap(text, width) {
        // A comma-separated value that is wider than the column is broken after its commas.
        const broken = text.replace(/\S+/g, (word) => (word.length > width ? word.replaceAll(',', ',\n') : word));
        return defaultHelp.boxWrap.call(this, broken, width);
      },
      groupItems(all, visible, headingOf) {
        const groups = [...defaultHelp.groupItems(all, visible, headingOf)];
        return new Map(groups.toSorted(([a], [b]) => HEADINGS.indexOf(a) - HEADINGS.indexOf(b)));
      },
    });
}

/** Call after adding the subcommands. */
export function withHelpGroups(program: Command): Command {
  for (const command of program.commands) {
    const [heading] = Object.entries(COMMAND_GROUPS).find(([, names]) => names.includes(command.name())) ?? [];
    if (heading) command.helpGroup(heading);
    if (!['up', 'host', 'gateway', 'node'].includes(command.name())) continue;
    for (const option of command.options) {
      const [group] = Object.entries(FLAG_GROUPS).find(([, pattern]) => pattern.test(option.name())) ?? [];
      if (group && !option.mandatory) option.helpGroup(group);
    }
  }
  return program;
}
