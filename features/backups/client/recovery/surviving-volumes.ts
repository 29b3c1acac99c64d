/** Asks the nodes that have survived which volumes they have, because that can have changed since the backup. */
import type { ClusterClient } from '../../../../client/cluster-client.js';
import { retryRequests } from '../../../../client/retry-requests.js';
import {
  DELETED_VOLUMES_PATH,
  type DeletedVolume,
  type DeletedVolumeList,
} from '../../../../schemas/messages/deleted-volumes.js';
import { type ClaimSizeList, VOLUME_USAGE_PATH } from '../../../../schemas/messages/volume-usage.js';

interface SurvivingVolumes {
  /** The PersistentVolumes whose node has answered, and lacks their data. */
  readonly missing: ReadonlySet<string>;
  /** The volumes in the trash, and those that the restored cluster does not expect on their node. */
  readonly copies: readonly DeletedVolume[];
  /** The nodes that have volumes, but did not say which. */
  readonly unchecked: readonly string[];
}

export const NO_SURVIVORS: SurvivingVolumes = { missing: new Set(), copies: [], unchecked: [] };

/** Counts only the answers of `nodes`. */
export async function askSurvivors(client: ClusterClient, nodes: readonly string[]): Promise<SurvivingVolumes> {
  if (nodes.length === 0) return NO_SURVIVORS;
  const [sizes, deleted] = await Promise.all([
    retryRequests(() => client.get<ClaimSizeList>(VOLUME_USAGE_PATH)),
    retryRequests(() => client.get<DeletedVolumeList>(DELETED_VOLUMES_PATH, { unknown: 'true' })),
  ]);
  const isCounted = ({ node }: { readonly node: string }): boolean => nodes.includes(node);
  return {
    missing: new Set(sizes.items.filter((one) => isCounted(one) && one.isMissing).map(({ volume }) => volume)),
    copies: deleted.items.filter(isCounted),
    unchecked: sizes.failures.filter(isCounted).map(({ node }) => node),
  };
}
