/** `troupe chaos status` and `calm`: the faults in pods, and those of the cluster itself. */
import { ClusterClient, ServerError } from '../../../client/cluster-client.js';
import { SystemClock } from '../../../runtime/process/clock.js';
import { ONLY_ACTORS_REFUSAL } from '../../../schemas/chaos/faults-api.js';
import { stderr, stdout } from '../../../server/process/terminal.js';
import { type AdminOptions, withAdmin } from '../../../server/admin/cluster-admin.js';
import { ChaosError } from '../../../chaos/chaos-error.js';
import { endListedFault, type ListedFault, listPodFaults } from '../../../chaos/listed-pod-faults.js';
import { readNamespace } from '../../../chaos/plan-fields.js';
import { statusLines } from '../../../chaos/status-lines.js';

export interface ScopeOptions extends AdminOptions {
  /** Limits the command to the faults in this namespace's pods. */
  readonly namespace?: string;
}

const clock = new SystemClock();
/** Each request makes an agent start programs. */
const endsAtOnceMax = 20;

export function status(options: ScopeOptions): Promise<void> {
  return withAdmin(options, async (admin) => {
    const inPods = await withPodFaults(options, async (faults) => faults);
    const ofCluster = options.namespace === undefined ? await admin.status().catch(noteIfDenied) : undefined;
    return statusLines(ofCluster, inPods ?? [], clock.now());
  });
}

/** A failure to end some faults does not keep it from ending the others. */
export function calm(options: ScopeOptions): Promise<void> {
  return withAdmin(options, async (admin) => {
    // The cluster's own faults end first, because they may keep requests from reaching a pod's node.
    const clearing = options.namespace === undefined ? admin.clear().catch(skipIfNoneAccepted) : Promise.resolve([]);
    const cleared = await clearing.catch((error: Error) => error);
    if (!(cleared instanceof Error)) stdout.lines(cleared);
    const endedCount = await withPodFaults(options, endAll).catch((error: Error) => error);
    if (cleared instanceof Error) throw isDenied(cleared) ? withNamespaceHint(cleared) : cleared;
    if (endedCount instanceof Error) throw endedCount;
    return cleared.length === 0 && endedCount === 0 ? ['No faults are active.'] : [];
  });
}

async function endAll(faults: readonly ListedFault[], client: ClusterClient): Promise<number> {
  const failures: Error[] = [];
  for (let first = 0; first < faults.length; first += endsAtOnceMax) {
    const some = faults.slice(first, first + endsAtOnceMax);
    for (const result of await Promise.allSettled(some.map((fault) => endListedFault(client, fault))))
      if (result.status === 'fulfilled') stdout.line(result.value);
      else failures.push(result.reason as Error);
  }
  if (failures.length === 0) return faults.length;
  throw new ChaosError(
    `failed to end ${failures.length} of ${faults.length} faults in pods, which expire on their own: ${failures[0]!.message}`,
  );
}

/** Returns undefined with `--bus`, which does not reach pods, or if the user may not list any pods. */
async function withPodFaults<T>(
  options: ScopeOptions,
  work: (faults: readonly ListedFault[], client: ClusterClient) => Promise<T>,
): Promise<T | undefined> {
  const namespace = readNamespace(options.namespace, '-n');
  if (options.bus !== undefined && namespace) throw new ChaosError('-n needs the API: use --kubeconfig, not --bus');
  if (options.bus !== undefined) return undefined;
  const client = await ClusterClient.connect(options, { retry: 'throttled' });
  try {
    const faults = await (namespace ? listPodFaults(client, namespace, clock.now()) : listWherePermitted(client));
    return faults && (await work(faults, client));
  } finally {
    client.close();
  }
}

async function listWherePermitted(client: ClusterClient): Promise<ListedFault[] | undefined> {
  try {
    return await listPodFaults(client, undefined, clock.now());
  } catch (error) {
    if (!isDenied(error)) throw error;
    stderr.line(
      `You may not list the pods of all namespaces, so only ${client.namespace} is checked; -n names another.`,
    );
    return listPodFaults(client, client.namespace, clock.now()).catch(noteIfDenied);
  }
}

const isDenied = (error: unknown): error is ServerError => error instanceof ServerError && error.status.code === 403;

const acceptsNone = (error: unknown): boolean => isDenied(error) && error.status.message === ONLY_ACTORS_REFUSAL;

function skipIfNoneAccepted(error: unknown): readonly string[] {
  if (acceptsNone(error)) return [];
  throw error;
}

function noteIfDenied(error: unknown): undefined {
  if (!isDenied(error)) throw error;
  if (!acceptsNone(error)) stderr.line(`Some faults may be missing: ${error.status.message}`);
  return undefined;
}

const withNamespaceHint = ({ message }: Error): Error =>
  new ChaosError(`${message}; to end only the faults in a namespace's pods, add -n NAMESPACE`);
