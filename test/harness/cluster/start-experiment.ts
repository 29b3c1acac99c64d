/** Runs `troupe chaos run` beside a dashboard, as a user with `edit` in the plan's namespace. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import type { ExecutionContext } from 'ava';
import type { DashboardCluster } from './dashboard-cluster.js';
import { troupeEntryPoint } from './troupe-process.js';

interface Plan {
  readonly namespace: string;
  readonly [field: string]: unknown;
}

/** The command is killed at the end of the test. */
export async function startExperiment(t: ExecutionContext, cluster: DashboardCluster, plan: Plan) {
  const file = path.join(cluster.troupe.dataDirectory, 'experiment.yaml');
  writeFileSync(file, JSON.stringify(plan));
  const flags = ['--plan', file, '--kubeconfig', await cluster.editorKubeconfig(plan.namespace)];
  const child = spawn(process.execPath, [troupeEntryPoint, 'chaos', 'run', ...flags], { stdio: 'ignore' });
  t.teardown(() => void child.kill('SIGKILL'));
  return { child, exited: once(child, 'exit') };
}
