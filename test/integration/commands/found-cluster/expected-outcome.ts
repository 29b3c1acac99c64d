/** What a command must do in a situation, according to docs/reference/clients.md. Pure. */
import type { ClusterName, Decision, Place } from './decisions.js';

export interface Situation {
  /** What runs on the machine. */
  readonly clusters: readonly ('up' | 'fleet')[];
  readonly directory: 'project' | 'below' | 'elsewhere';
  /** `missing` is the project's file while the project has no cluster. */
  readonly kubeconfig: ClusterName | 'missing' | undefined;
}

export type Outcome =
  | { readonly kind: 'acts'; readonly on: ClusterName }
  /** It fails, and names the cluster. */
  | { readonly kind: 'refuses'; readonly on: ClusterName }
  /** It fails, and lists the clusters that run. */
  | { readonly kind: 'findsNone' }
  /** It succeeds without touching a cluster, and names those in `names`. */
  | { readonly kind: 'succeeds'; readonly names: readonly ClusterName[] }
  /** `troupe up` warns of the cluster that other commands would use, or is silent. */
  | { readonly kind: 'warns'; readonly of: 'up' | undefined };

interface Found {
  readonly cluster: ClusterName | 'missing';
  readonly place: Place;
}

const MACHINES: readonly Situation['clusters'][] = [[], ['up'], ['fleet'], ['up', 'fleet']];

export const situations: readonly Situation[] = MACHINES.flatMap((clusters) =>
  (['project', 'below', 'elsewhere'] as const).flatMap((directory) =>
    ([undefined, clusters[0] ?? 'missing', 'remote'] as const).map((kubeconfig) => ({
      clusters,
      directory,
      kubeconfig,
    })),
  ),
);

function find({ clusters, directory, kubeconfig }: Situation, first: readonly Place[] = []): Found | undefined {
  const hasUp = clusters.includes('up');
  const clusterIn: Record<Place, Found['cluster'] | undefined> = {
    KUBECONFIG: kubeconfig,
    here: hasUp && directory === 'project' ? 'up' : undefined,
    above: hasUp && directory === 'below' ? 'up' : undefined,
    fleet: clusters.includes('fleet') ? 'fleet' : undefined,
  };
  const place = [...first, ...(['KUBECONFIG', 'here', 'above', 'fleet'] as const)].find((one) => clusterIn[one]);
  return place && { cluster: clusterIn[place]!, place };
}

export function expectedOutcome(decision: Decision, situation: Situation): Outcome {
  const found = find(situation, decision.first);
  switch (decision.special) {
    case 'lists':
      return { kind: 'succeeds', names: situation.clusters };
    case 'usesNone':
      return { kind: 'succeeds', names: [] };
    case 'creates':
      return { kind: 'warns', of: found?.cluster === 'up' && situation.directory !== 'project' ? 'up' : undefined };
    case 'restores':
      return outcomeOfRestore(found);
    case 'resets':
      return commonOutcome(decision, situation, found?.cluster === 'remote' ? undefined : found);
    default:
      return commonOutcome(decision, situation, found);
  }
}

/** It restores into the working directory, unless the user may mean another cluster of this machine. */
function outcomeOfRestore(found: Found | undefined): Outcome {
  if (found?.place === 'here') return { kind: 'succeeds', names: ['up'] };
  const isLocal = found?.cluster === 'up' || found?.cluster === 'fleet';
  return isLocal ? { kind: 'refuses', on: found.cluster } : { kind: 'succeeds', names: [] };
}

function commonOutcome(decision: Decision, { clusters }: Situation, found: Found | undefined): Outcome {
  const { first = [], accepts, deletesData, succeeds } = decision;
  const isExcused = succeeds === 'always' || (succeeds === 'ifNoneRuns' && clusters.length === 0);
  if (!found || found.cluster === 'missing') return isExcused ? { kind: 'succeeds', names: [] } : { kind: 'findsNone' };
  const isRefused = accepts?.includes(found.cluster) === false || (deletesData && !first.includes(found.place));
  if (!isRefused) return { kind: 'acts', on: found.cluster };
  return isExcused ? { kind: 'succeeds', names: [] } : { kind: 'refuses', on: found.cluster };
}
