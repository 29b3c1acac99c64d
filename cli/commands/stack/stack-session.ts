/** What the stack commands share: the connection, and the reporting of progress and failures. */
import { ClusterClient, type ConnectOptions } from '../../../client/cluster-client.js';
import { namespaceOf } from '../../../schemas/stacks/object-names.js';
import { StackApi } from '../../../compose/deploy/stack-api.js';
import { type Reporter, StackError } from '../../../compose/deploy/stack-error.js';
import { type ContainerSummary, listContainers, listStacks } from '../../../compose/deploy/stack-status.js';
import { followUpLine } from '../../../server/process/command-line.js';
import { plainLogLine } from '../../../server/process/plain-log-line.js';
import { stderr } from '../../../server/process/terminal.js';

export interface ClusterOptions extends ConnectOptions {
  readonly namespace?: string;
}

const NAMES_MAX = 10;

export const shortList = (names: readonly string[]): string =>
  names.slice(0, NAMES_MAX).join(', ') + (names.length > NAMES_MAX ? ` and ${names.length - NAMES_MAX} more` : '');

export const reporter: Reporter = {
  progress: (line) => stderr.line(`${(performance.now() / 1_000).toFixed(1).padStart(5)}s  ${line}`),
  warn: (line) => stderr.line(`Warning: ${line}`),
};

/** Prints the details of a failure, and rethrows it. */
export async function reportingFailure(work: () => Promise<void>): Promise<void> {
  try {
    await work();
  } catch (error) {
    if (error instanceof StackError) for (const line of error.details) stderr.line(plainLogLine(line));
    throw error;
  }
}

/** Connects for the duration of `work`. The namespace is the one in `options`, or else the stack's own. */
export async function withApi<T>(
  stack: string | undefined,
  options: ClusterOptions,
  work: (api: StackApi) => Promise<T>,
): Promise<T> {
  if (options.namespace === '') throw new Error('--namespace is empty: give a name, or omit the flag');
  const client = await ClusterClient.connect(options);
  try {
    return await work(
      new StackApi(client, options.namespace ?? (stack === undefined ? undefined : namespaceOf(stack))),
    );
  } finally {
    client.close();
  }
}

/** Explains that a stack is not in the namespace of `api`, and where to find it. */
export async function missingStack(api: StackApi, stack: string): Promise<Error> {
  const stacks = (await listStacks(api.in(undefined)).catch(() => [])).filter(({ services }) => services > 0);
  const elsewhere = stacks.find(({ name }) => name === stack);
  if (elsewhere) return new Error(`stack ${stack} is in another namespace: pass --namespace ${elsewhere.namespace}`);
  const hint =
    stacks.length > 0
      ? `the stacks are ${shortList(stacks.map(({ name }) => name))}`
      : `\`${followUpLine('stack', ['deploy'])}\` deploys one`;
  return new Error(`stack ${stack} is not deployed: ${hint}`);
}

/** Throws if the stack or one of `services` does not exist. */
export async function requireContainers(
  api: StackApi,
  stack: string,
  services: readonly string[] = [],
): Promise<ContainerSummary[]> {
  const containers = await listContainers(api, stack);
  if (containers.length === 0) throw await missingStack(api, stack);
  checkServices(stack, services, [...new Set(containers.map(({ service }) => service))]);
  return containers;
}

export function checkServices(stack: string, services: readonly string[], known: readonly string[]): void {
  const unknown = services.find((service) => !known.includes(service));
  if (unknown !== undefined)
    throw new Error(`stack ${stack} has no service ${unknown}: its services are ${shortList(known)}`);
}
