/** Selects the pod and container for `logs` and `exec`. */
import type { ApiObject, Session } from '../../../client/session.js';
import { stderr } from '../../../server/process/terminal.js';

const defaultContainer = 'kubectl.kubernetes.io/default-container';

/**
 * Resolves `web-0`, `pod/web-0` or a workload to a pod. For a workload, it picks a pod that matches the selector,
 * preferring a running one. If there are several, `onChoice` receives a message that names the chosen pod.
 */
export async function choosePod(
  session: Session,
  arg: string,
  onChoice: (choice: string) => void = () => {},
): Promise<ApiObject> {
  const [target] = session.types.targets(arg.includes('/') ? [arg] : ['pods', arg]);
  const { type, names } = target!;
  const object = await session.client.get<ApiObject>(session.at(type, names[0]));
  if (type.kind === 'Pod') return object;
  const labels = object.spec?.selector?.matchLabels as Record<string, string> | undefined;
  if (!labels) throw new Error(`error: cannot find the pods of a ${type.kind}`);
  const pods = await podsOf(
    session,
    Object.entries(labels)
      .map(([name, value]) => `${name}=${value}`)
      .join(','),
  );
  const [first] = pods.toSorted((a, b) => Number(isRunning(b)) - Number(isRunning(a)));
  if (!first) throw new Error(`error: ${arg} has no pods`);
  if (pods.length > 1) onChoice(`Found ${pods.length} pods, using pod/${first.metadata.name}\n`);
  return first;
}

export async function podsOf(session: Session, labelSelector: string): Promise<readonly ApiObject[]> {
  return session.client.list<ApiObject>(session.at(session.types.named('pods')), { labelSelector });
}

export function chooseContainer(pod: ApiObject, wanted: string | undefined): string {
  if (wanted) return wanted;
  const names = ((pod.spec?.containers ?? []) as { name: string }[]).map(({ name }) => name);
  const annotated = pod.metadata.annotations?.[defaultContainer];
  if (annotated && names.includes(annotated)) return annotated;
  if (names.length > 1) stderr.line(`Defaulted container "${names[0]}" out of: ${names.join(', ')}`);
  return names[0]!;
}

const isRunning = (pod: ApiObject) => pod.status?.phase === 'Running';
