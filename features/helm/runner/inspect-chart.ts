/** Has chart-worker.ts parse a chart's schemas and CRDs, which this process never parses. All functions throw HelmError. */
import { fileURLToPath } from 'node:url';
import type { ChartDefinition } from '../helm-runner.js';
import type { HelmWorkspace } from './helm-workspace.js';

export const LOCAL = { reason: 'ChartInvalid', deadlineMs: 120_000 };

const WORKER = fileURLToPath(new URL('./chart-worker.js', import.meta.url));
/** Above the limit on the process, which ends it with a clear message and without a core dump. */
const HEAP = '--max-old-space-size=2048';

const inspect = (workspace: HelmWorkspace, task: 'schemas' | 'crds', file: string): Promise<Buffer> =>
  workspace.run([HEAP, WORKER, task, file], {
    ...LOCAL,
    executable: process.execPath,
    title: `reading the chart's ${task}`,
  });

/** See self-contained-schemas.ts. */
export const mayValidateValues = async (workspace: HelmWorkspace, archiveFile: string): Promise<boolean> =>
  String(await inspect(workspace, 'schemas', archiveFile)) === 'true';

export async function definitionsIn(workspace: HelmWorkspace, yaml: Buffer): Promise<ChartDefinition[]> {
  if (yaml.length === 0) return [];
  const output = await inspect(workspace, 'crds', await workspace.write('crds.yaml', yaml));
  const definitions: ChartDefinition[] = [];
  let at = 0;
  const nextLine = () => output.subarray(at, (at = output.indexOf('\n', at) + 1 || output.length) - 1);
  while (at < output.length) definitions.push({ name: decodeURIComponent(String(nextLine())), json: nextLine() });
  return definitions;
}
