/** Where a cluster is, and what to try with it: the end of every start. */
import path from 'node:path';
import { commandLine, dataFlag, shellWord, shownPath } from '../../../server/process/command-line.js';
import { onPath } from '../../../server/node/docker-engine.js';
import { shownExample } from '../../../server/process/installation.js';
import type { Progress } from '../../../server/process/progress.js';

export interface ClusterPlace {
  readonly url: string;
  readonly kubeconfigPath: string;
  readonly runtime: string;
}

export function sayNextSteps({ url, kubeconfigPath, runtime }: ClusterPlace, progress: Progress): void {
  progress.say(`  API         ${url}`);
  progress.say(`  kubeconfig  ${shownPath(kubeconfigPath)}\n`);
  progress.say('Try next:');
  for (const command of commandsFor(kubeconfigPath, runtime)) progress.say(`  ${command}`);
  if (!onPath('kubectl'))
    progress.say(
      `\nkubectl is not installed; \`${commandLine('k')}\` is a small client of Troupe's own. kubectl: https://kubernetes.io/docs/tasks/tools/`,
    );
}

/** Each can be pasted into a shell, whatever the folder is called. */
function commandsFor(kubeconfigPath: string, runtime: string): string[] {
  const ofCluster = dataFlag(path.dirname(kubeconfigPath));
  const hasKubectl = onPath('kubectl');
  const client = (...args: string[]) =>
    hasKubectl ? ['kubectl', ...args.map(shellWord)].join(' ') : commandLine('k', [...args, ...ofCluster]);
  return [
    // The whole path, because it must lead there from every folder that the shell enters later.
    hasKubectl ? `export KUBECONFIG=${shellWord(kubeconfigPath)}` : client('describe', 'node'),
    client('get', 'nodes,pods', '-A'),
    // In Docker the example needs its image, which the demo makes.
    runtime === 'docker'
      ? commandLine('up', ['--demo', ...ofCluster])
      : client('apply', '-f', shownExample('hello.yaml')),
  ];
}
