/** Prints how to reach the cluster and what to try next, at the end of every start. */
import path from 'node:path';
import { commandLine, dataFlag, displayPath } from '../../../server/process/command-line.js';
import { readLayout } from '../../../server/distributed/layout.js';
import { readContainerRecord } from '../../../server/node/container/container-record.js';
import { onPath } from '../../../server/dependencies/inspect-dependency.js';
import { exampleDisplayPath } from '../../../server/process/installation.js';
import type { Progress } from '../../../server/process/progress.js';
import { shellWord } from '../../../schemas/text/shell-word.js';

export interface ClusterInfo {
  readonly url: string;
  readonly kubeconfigPath: string;
  readonly runtime: string;
  /** A login link, or how to get one. */
  readonly dashboard: string;
}

export function printNextSteps({ url, kubeconfigPath, runtime, dashboard }: ClusterInfo, progress: Progress): void {
  progress.print(`  API         ${url}`);
  progress.print(`  kubeconfig  ${displayPath(kubeconfigPath)}`);
  const dataDirectory = path.dirname(kubeconfigPath);
  const layout = readLayout(dataDirectory);
  const [httpPort] = (layout ?? readContainerRecord(dataDirectory))?.edgePorts.split(',') ?? [];
  if (httpPort && runtime === 'docker')
    progress.print(`  Ingresses   http://localhost${httpPort === '80' ? '' : `:${httpPort}`}`);
  progress.print(`  Dashboard   ${dashboard}\n`);
  progress.print('Try next:');
  for (const command of commandsFor(kubeconfigPath, runtime)) progress.print(`  ${command}`);
  if (layout) progress.print(`  ${commandLine('actors', dataFlag(dataDirectory))}`);
  if (!onPath('kubectl'))
    progress.print(
      `\nkubectl is not installed. Use the built-in client, \`${commandLine('k')}\`, or install kubectl: https://kubernetes.io/docs/tasks/tools/`,
    );
}

/** Each command is quoted so that it can be pasted into a shell. */
function commandsFor(kubeconfigPath: string, runtime: string): string[] {
  const ofCluster = dataFlag(path.dirname(kubeconfigPath));
  const hasKubectl = onPath('kubectl');
  const client = (...args: string[]) =>
    hasKubectl ? ['kubectl', ...args.map(shellWord)].join(' ') : commandLine('k', [...args, ...ofCluster]);
  return [
    // An absolute path keeps working after the user changes directory.
    hasKubectl ? `export KUBECONFIG=${shellWord(kubeconfigPath)}` : client('describe', 'node'),
    client('get', 'nodes,pods', '-A'),
    // With real containers, the example needs the image that the demo builds.
    runtime !== 'simulated'
      ? commandLine('up', ['--demo', ...ofCluster])
      : client('apply', '-f', exampleDisplayPath('hello.yaml')),
  ];
}
