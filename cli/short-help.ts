/** What `--help` shows. `--help-all` shows everything. */
import { type Command, Help, type Option } from 'commander';
import { commandText } from '../server/process/command-line.js';
import { CLUSTER_OPTIONS, HELP_ALL } from './help-layout.js';

const USUAL_COMMANDS: readonly string[] = [
  'up',
  'down',
  'restart',
  'status',
  'settings',
  'k',
  'stack',
  'helm',
  'dashboard',
  'problems',
  'logs',
  'doctor',
  'init',
  'join',
  'machines',
  'upgrade',
  'backup',
  'restore',
  'test-cluster',
  'chaos',
  'actors',
  'cluster',
];

const OTHER_COMMANDS = `${commandText('', HELP_ALL)} adds the commands for volumes, images, add-ons, monitoring,
the ingress proxy, users, certificates, edge sites, federation and manual installation.
`;

const OF_PROCESS = 'config cluster name data bus bus-nkey-file ca-file';
const OF_CONTROL_PLANE = `${OF_PROCESS} store store-password-file store-ca-file`;
const OF_PODS = 'namespace selector node one';
const OF_COMPOSE_FILES = 'file project-name env-file profile namespace';

/** The flags of each command that has more than a dozen. Those that select the cluster are always shown. */
const USUAL_FLAGS: Readonly<Record<string, string>> = {
  up: 'config data api runtime hosts nodes demo detach kubeconfig-merge yes edge-address edge-ports',
  init: 'config cluster name address data runtime from dry-run kubeconfig-merge node-external-ip api-address',
  join: 'config name address data runtime dry-run node-labels node-taints node-external-ip',
  'settings set':
    'data machine dry-run api edge-address edge-ports load-balancer-pool dns-upstream node-labels fast-replacement',
  restore: 'data recovery-file at snapshot namespace as address dry-run yes',
  backup: '',
  'backup enable': 'data recovery-file env-file ssh-key ssh-known-hosts schedule time-zone keep dry-run yes',
  'backup list': 'data namespace all recovery-file output',
  'backup verify': 'data namespace at snapshot scratch recovery-file',
  'backup dump': 'data at snapshot recovery-file',
  'addon enable': 'values upgrade repo acme-email acme-wait no-wait',
  'monitoring enable': 'scrape-interval retention retention-size remote-write-url rules alertmanager-config yes',
  'stack deploy': `${OF_COMPOSE_FILES} detach dry-run force-recreate pull`,
  'stack run': `${OF_COMPOSE_FILES} env user entrypoint no-deps`,
  logs: 'selector namespace all-namespaces container since grep tail follow system',
  'chaos kill': `bus ${OF_PODS}`,
  'chaos isolate': `${OF_PODS} for`,
  'chaos drop-packets': `${OF_PODS} rate for`,
  'chaos latency': `${OF_PODS} by for`,
  'chaos freeze': `${OF_PODS} for`,
  'chaos delay': 'bus rate for by',
  'chaos run': 'bus plan seed keep-records output',
  host: OF_CONTROL_PLANE,
  gateway: `${OF_CONTROL_PLANE} api`,
  node: `${OF_PROCESS} runtime nodes node-labels node-taints`,
};

const defaultHelp = Help.prototype;

const pathOf = (command: Command): string =>
  command.parent ? `${pathOf(command.parent)} ${command.name()}`.trimStart() : '';

/** Shortens the help of a program and of all its commands. */
export function shortenHelp(program: Command): void {
  shortenCommandList(program);
  shortenFlagLists(program);
}

function shortenCommandList(program: Command): void {
  program.addHelpText('after', `\n${OTHER_COMMANDS}`).configureHelp({
    ...program.configureHelp(),
    visibleCommands: ({ commands }) => USUAL_COMMANDS.flatMap((name) => commands.filter((one) => one.name() === name)),
    subcommandTerm: (command) => command.name(),
  });
}

function shortenFlagLists(parent: Command): void {
  for (const command of parent.commands) {
    const usual = USUAL_FLAGS[pathOf(command)];
    if (usual !== undefined) shortenFlagList(command, usual.split(' '));
    shortenFlagLists(command);
  }
}

function shortenFlagList(command: Command, usual: readonly string[]): void {
  const isOfCluster = (option: Option): boolean => option.helpGroupHeading === CLUSTER_OPTIONS;
  const isShown = (option: Option): boolean => usual.includes(option.name()) || isOfCluster(option);
  const others = command.options.filter((option) => !option.hidden && !isShown(option));
  for (const option of command.options) if (!isOfCluster(option)) option.helpGroup('Options:');
  const helpAll = command.createOption(HELP_ALL, `Show ${others.length} more flags`);
  command.configureHelp({
    ...command.configureHelp(),
    visibleOptions() {
      const all = defaultHelp.visibleOptions.call(this, command);
      return [...all.filter((option) => !others.includes(option)), helpAll];
    },
  });
}
