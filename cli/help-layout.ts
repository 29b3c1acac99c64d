/** The layout of `--help`: its width, and the headings under which commands and flags are listed. */
import { type Command, Help, Option } from 'commander';
import { shownName } from './command-names.js';

const WIDTH_MAX = 100;
/** Narrower terminals wrap the lines themselves. */
const WIDTH_MIN = 80;
/** A longer flag gets a line of its own, so that it does not narrow every description. */
const FLAG_WIDTH_MAX = 32;

const COMMAND_GROUPS: Readonly<Record<string, readonly string[]>> = {
  'Cluster commands:': ['up', 'down', 'restart', 'status', 'settings'],
  'Application commands:': ['k', 'stack', 'helm', 'dashboard', 'addon', 'volume', 'image', 'extension'],
  'Troubleshooting commands:': [
    'problems',
    'logs',
    'doctor',
    'top',
    'monitoring',
    'explain-placement',
    'network',
    'ingress-proxy',
    'support-bundle',
  ],
  'Multi-node cluster commands:': [
    'init',
    'join',
    'machines',
    'upgrade',
    'change-address',
    'change-runtime',
    'shards',
    'reset',
  ],
  'Backup and recovery commands:': ['backup', 'restore', 'store'],
  'Testing commands:': ['test-cluster', 'chaos', 'actors', 'cluster'],
  'Edge site and multi-cluster commands:': ['sites', 'enrolment', 'federation'],
  'Security commands:': ['user', 'access', 'certs'],
  'Other commands:': ['completion', 'version'],
  'Internal process and manual installation commands:': [
    'run',
    'host',
    'gateway',
    'node',
    'failover-manager',
    'permissions',
  ],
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
const COMMAND_ORDER = Object.values(COMMAND_GROUPS).flat();

export const HELP_ALL = '--help-all';

/** As a flag of its own, `--help-all` would be taken by the first command of the line instead of the last. */
class HelpOption extends Option {
  /** Commander asks this of each argument that no other flag has taken. */
  is(argument: string): boolean {
    return [this.short, this.long, HELP_ALL].includes(argument);
  }
}

/** Call before adding subcommands, which inherit the layout. */
export function withHelpLayout(program: Command): Command {
  const widthOf = ({ columns }: NodeJS.WriteStream) => Math.max(WIDTH_MIN, Math.min(columns || WIDTH_MAX, WIDTH_MAX));
  return program
    .addHelpOption(new HelpOption('-h, --help', 'Show this help'))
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

/** Lists the commands in the order of their groups, each under one name. */
export function showCommandNames(program: Command): void {
  const rankOf = (command: Command): number => COMMAND_ORDER.indexOf(command.name());
  program.configureHelp({
    ...program.configureHelp(),
    subcommandTerm(command) {
      return defaultHelp.subcommandTerm.call(this, command).replace(/^\S+/, shownName(command.name()));
    },
    visibleCommands() {
      return defaultHelp.visibleCommands.call(this, program).toSorted((a, b) => rankOf(a) - rankOf(b));
    },
  });
  for (const command of program.commands) showUsageAs(command, shownName(command.name()));
}

function showUsageAs(command: Command, name: string): void {
  command.configureHelp({
    ...command.configureHelp(),
    commandUsage() {
      return defaultHelp.commandUsage.call(this, command).replace(/ \S+/, ` ${name}`);
    },
  });
  for (const inner of command.commands) showUsageAs(inner, name);
}
