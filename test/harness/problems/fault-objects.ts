/** The cluster in which faults are seeded, and the objects that they consist of. Every object is named `app`. */

export interface FaultContext {
  /** Returns stdout. Rejects if kubectl fails. */
  readonly kubectl: (args: readonly string[], input?: string) => Promise<string>;
  /** Runs `troupe` as an administrator, and returns stdout whatever the exit code. */
  troupe(args: readonly string[]): Promise<string>;
  /** A busybox image that all nodes have. */
  readonly image: string;
  /** The node that fails. The pods of other faults avoid it. */
  readonly node: { readonly name: string; stop(): Promise<void>; start(): Promise<void> };
}

export const SLEEP = 'trap exit TERM; sleep 100000 & wait';

export function podSpecOf({ image, node }: FaultContext, script: string, container: object = {}): object {
  const matchFields = [{ key: 'metadata.name', operator: 'NotIn', values: [node.name] }];
  return {
    affinity: {
      nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{ matchFields }] } },
    },
    containers: [{ name: 'app', image, command: ['sh', '-c', script], ...container }],
  };
}

export function workloadOf(kind: string, pod: object, spec: object = {}): object {
  const labels = { app: 'app' };
  const template = { metadata: { labels }, spec: pod };
  return { apiVersion: 'apps/v1', kind, spec: { selector: { matchLabels: labels }, template, ...spec } };
}

export const deploymentOf = (pod: object, spec?: object): object => workloadOf('Deployment', pod, spec);

export const install = ({ kubectl }: FaultContext, namespace: string, object: object): Promise<string> =>
  kubectl(['apply', '-f', '-'], JSON.stringify({ ...object, metadata: { namespace, name: 'app' } }));
