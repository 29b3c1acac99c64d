/** Explains an unknown command and suggests what the user may have meant. */
import { commandText } from '../server/process/command-line.js';
import { nearestWord } from '../schemas/nearest-word.js';

/** These need the sources, a compiler and test tools, which the package omits. */
const developmentCommands = [
  'build',
  'test',
  'simulate',
  'bench',
  'bench-scheduler',
  'docs-api',
  'docs-cli',
  'check-operators',
  'check-chaos',
];

/** Commands of the built-in client, which kubectl users may type without the `k`. */
const clientCommands = ['get', 'describe', 'apply', 'delete', 'exec', 'scale', 'rollout', 'wait'];

/** Commands that only kubectl has. */
const kubectlCommands = [
  'port-forward',
  'top',
  'config',
  'run',
  'expose',
  'edit',
  'label',
  'events',
  'explain',
  'cp',
  'drain',
];

/** Command names of kind, k3s, minikube and Docker, mapped to Troupe's. */
const otherToolsCommands: Readonly<Record<string, string>> = {
  start: 'up',
  create: 'up',
  cluster: 'up',
  server: 'up',
  agent: 'join',
  deploy: 'stack',
  ingress: 'ingress-proxy',
  update: 'upgrade',
  ui: 'dashboard',
  stop: 'down',
  destroy: 'down',
  uninstall: 'down',
  ps: 'status',
  ls: 'status',
  list: 'status',
};

/** Advice for commands of those tools that have no direct counterpart here. */
function adviceFor(word: string, next: string): string | undefined {
  if (['load', 'images', 'ctr'].includes(word))
    return `to load an image, run ${commandText('image', 'import')}; a node that uses Docker already has that engine's images`;
  if (word === 'delete' && next === 'cluster') return `to delete a cluster, run ${commandText('down', '--purge')}`;
  if (word === 'get' && next === 'clusters') return `to list clusters, run ${commandText('status')}`;
  if (word === 'config' && ['', 'get', 'list'].includes(next))
    return `to show or change the cluster's settings, run ${commandText('settings')}; kubectl has its own \`config\``;
  const isConfig = word === 'kubeconfig' || (word === 'get' && next === 'kubeconfig');
  return isConfig ? 'the kubeconfig is admin.kubeconfig in the data directory (default: ./.troupe)' : undefined;
}

/** Returns a one-line message. `next` is the argument after `word`. */
export function describeUnknownCommand(word: string, commands: readonly string[], next = ''): string {
  const answer = adviceFor(word, next);
  if (answer) return answer;
  if (developmentCommands.includes(word)) return `${word} is a development command and requires a source checkout`;
  if (clientCommands.includes(word))
    return `${word} is a command of the built-in client: ${commandText('k', `${word} …`)}`;
  if (kubectlCommands.includes(word))
    return `${word} is a kubectl command; to install kubectl, see https://kubernetes.io/docs/tasks/tools/`;
  const near =
    (Object.hasOwn(otherToolsCommands, word) && otherToolsCommands[word]) || nearestWord(word.slice(0, 50), commands);
  const hint = near ? `did you mean ${commandText(near)}?` : `${commandText('', '--help-all')} lists all commands`;
  return `unknown command ${JSON.stringify(word)}; ${hint}`;
}
