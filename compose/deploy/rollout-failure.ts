/** Explains a failed rollout, with the last lines that the failing containers logged. */
import { text } from 'node:stream/consumers';
import type { State } from './pod-state.js';
import type { RolloutResult } from './rollout.js';
import type { StackApi } from './stack-api.js';
import { StackError } from './stack-error.js';

const LOG_LINES = 30;
const LOG_BYTES_MAX = 64 * 1_024;
const LOG_TIMEOUT_MS = 5_000;
const SERVICES_MAX = 5;

export async function explainFailure(
  api: StackApi,
  stack: string,
  services: readonly string[],
  { states, outcome }: RolloutResult,
): Promise<StackError> {
  const atFault = outcome === 'timeout' ? ['failed', 'starting'] : ['failed'];
  const culprits = [...states].filter(([, { phase }]) => atFault.includes(phase)).slice(0, SERVICES_MAX);
  const logs = await Promise.all(culprits.map(([name, state]) => logOf(api, name, state)));
  const skipped = services.filter((name) => !states.has(name));
  const causes = culprits.map(
    ([name, { phase, detail }]) => `service ${name}${phase === 'failed' ? '' : ':'} ${detail}`,
  );
  const verdict = outcome === 'timeout' ? 'is not ready within the --timeout' : 'failed';
  return new StackError(`stack ${stack} ${verdict}${causes.length > 0 ? ': ' : ''}${causes.join('; ')}`, [
    ...logs.flat(),
    ...(skipped.length > 0 ? [`Not deployed: ${skipped.join(', ')}`] : []),
  ]);
}

/** The container may have restarted since its status was reported, so the other run is the fallback. */
async function logOf(api: StackApi, service: string, { log }: State): Promise<string[]> {
  if (!log) return [];
  const { name } = log.pod.metadata;
  const read = async (previous: boolean) => {
    const query = { previous: String(previous), tailLines: String(LOG_LINES), limitBytes: String(LOG_BYTES_MAX) };
    return text(
      await api.client.open('GET', `${api.pathOf('Pod', name)}/log`, { query, accept: '*/*' }, LOG_TIMEOUT_MS),
    );
  };
  const first = await read(log.previous).catch((error: Error) => error);
  const output = typeof first === 'string' && first !== '' ? first : await read(!log.previous).catch(() => first);
  if (typeof output !== 'string') return [`Cannot read the log of ${service} (pod ${name}): ${output.message}`];
  if (output === '') return [`The log of ${service} (pod ${name}) is empty.`];
  const lines = output.replace(/\n$/, '').split('\n');
  return [`Last log lines of ${service} (pod ${name}):`, ...lines.map((line) => `  ${line}`)];
}
