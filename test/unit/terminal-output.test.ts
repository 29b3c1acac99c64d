import test from 'ava';
import { sourceFiles } from '../harness/source-rules.js';

/** Uses of the streams that print nothing. */
const HARMLESS =
  /process\.std(?:out|err)(?:\.(?:isTTY|columns|on|once|off)\b|, 'drain')|widthOf\(process\.std|of \[process\.stdout, process\.stderr\]/g;
const DIRECT = /process\.std(?:out|err)\b|\bconsole\.\w+\(|Sync\([12],|'node:process'/g;

/** How often each file uses the streams directly. */
const ALLOWED: Readonly<Record<string, number>> = {
  // A container's bytes, unchanged as in kubectl.
  'cli/cluster/exec-in-pod.ts': 3,
  'cli/commands/k/logs.ts': 1,
  // The user's own file, and the output of the user's own code.
  'cli/commands/backup/dump.ts': 1,
  'cli/commands/settings/show-fleet.ts': 1,
  'cli/commands/extension/deploy-extension.ts': 1,
  // Pipes between Troupe's processes.
  'cli/commands/node-container/main.ts': 3,
  'node-agent/containers/docker/port-forward.ts': 4,
  'node-agent/root-work/root-worker.ts': 1,
  'features/backups/container/relayed-connection.ts': 1,
  'features/backups/node/start-contained.ts': 1,
  'features/helm/runner/chart-worker.ts': 3,
  // Text that is already printable.
  'sdk/process/line-logger.ts': 1,
  'sdk/start-cluster.ts': 2,
  'server/process/prompt.ts': 1,
  'server/watchdog/watchdog.ts': 1,
};

test('the product prints only through server/process/terminal.ts', (t) => {
  const uses = sourceFiles()
    .filter(({ name }) => !/^(test|tools|bench)\//.test(name))
    .map(({ name, text }) => [name, text.replace(HARMLESS, '').match(DIRECT)?.length] as const);
  t.deepEqual(Object.fromEntries(uses.filter(([, count]) => count)), ALLOWED);
});
