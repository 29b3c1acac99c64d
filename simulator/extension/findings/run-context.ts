/** What all parts of one run share. */
import type { Extension } from '../../../sdk/definitions/extension.js';
import type { Kind } from '../../../sdk/definitions/kind.js';
import { groupOf, readSourcesOf } from '../../../sdk/manifests/names.js';
import type { SimulatedCluster } from '../../cluster/simulated-cluster.js';
import type { World } from '../../world/world.js';
import type { Finding } from './finding.js';
import type { Story } from './story.js';

export interface RunContext {
  /** An evaluation of the user's file that no simulated process uses. It provides `test`. */
  readonly extension: Extension;
  readonly world: World;
  readonly cluster: SimulatedCluster;
  readonly story: Story;
  /** Ends the run, unless `test.allow` lists the finding's type. */
  readonly report: (finding: Finding) => void;
  /** Stops simulated time until real work has finished. */
  readonly pauseFor: <T>(work: Promise<T>) => Promise<T>;
}

export const isAllowed = ({ test }: Extension, type: Finding['type']): boolean =>
  test?.allow?.some((allowed) => allowed === type) ?? false;

/** Returns the type under which a kind is stored, such as `deployments.apps`. */
export const typeOf = (kind: Pick<Kind, 'apiVersion' | 'plural'>): string =>
  groupOf(kind) ? `${kind.plural}.${groupOf(kind)}` : kind.plural;

/** Returns every kind that an extension's definition names. */
export function kindsOf(extension: Extension): Kind[] {
  const read = readSourcesOf(extension).map(({ kind }) => kind);
  if (extension.type === 'scoring') return read;
  const written = extension.type === 'operator' ? [...(extension.owns ?? []), ...(extension.writes ?? [])] : [];
  return [extension.kind, ...written, ...read];
}
