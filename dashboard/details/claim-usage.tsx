/** What a claim's built-in volume uses: a column of the list, and a section of the details. */
import type { ReactElement } from 'react';
import { type ClaimSize, type ClaimSizeList, VOLUME_USAGE_PATH } from '../../schemas/messages/volume-usage.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import { formatBytes } from '../../schemas/text/format-bytes.js';
import type { WindowRow } from '../../schemas/windows/window.js';
import type { Kind } from '../data/use-discovery.js';
import { useJson } from '../data/use-json.js';
import { Age } from '../ui/age.js';
import { Facts } from '../ui/facts.js';
import { visibleText } from '../ui/text.js';
import type { VirtualColumn } from '../ui/virtual-table.js';
import { Section } from './section.js';

type Size = Pick<ClaimSize, 'used' | 'message'>;
/** Undefined while loading, and for a claim without a built-in volume. */
export type FindSize = (namespace: string | undefined, claim: string) => Size | undefined;

const REFRESH_MS = 30_000;

export function useClaimSizes(isWanted: boolean, namespaces: readonly string[] = []): FindSize {
  const query = namespaces.length === 1 ? `?namespace=${encodeURIComponent(namespaces[0]!)}` : '';
  const path = isWanted ? VOLUME_USAGE_PATH + query : undefined;
  const { data, error } = useJson<ClaimSizeList>(path, { everyMs: REFRESH_MS });
  if (error) return () => ({ message: error.message });
  return (namespace, claim) => data?.items.find((item) => item.namespace === namespace && item.claim === claim);
}

export function UsedCell({ size }: { size: Size | undefined }): ReactElement {
  if (size?.used) return <>{formatBytes(size.used.bytes)}</>;
  return (
    <span className="muted" title={visibleText(size?.message ?? 'Only built-in volumes are measured')}>
      {size ? 'Unknown' : '–'}
    </span>
  );
}

/** Undefined for other kinds than claims. */
export function useUsedColumn(
  { type }: Kind,
  namespaces: readonly string[] | undefined,
): VirtualColumn<WindowRow> | undefined {
  const isWanted = type === 'persistentvolumeclaims';
  const find = useClaimSizes(isWanted, namespaces);
  const cell = ({ namespace, name }: WindowRow): ReactElement => <UsedCell size={find(namespace, name)} />;
  return isWanted ? { id: 'used', header: 'Used', widthPx: 100, align: 'right', isUnsortable: true, cell } : undefined;
}

export function UsageSection({ claim: { metadata } }: { claim: KubeObject }): ReactElement | null {
  const size = useClaimSizes(true, [metadata.namespace ?? ''])(metadata.namespace, metadata.name);
  if (!size) return null;
  const { used, message } = size;
  return (
    <Section title="Disk usage">
      <Facts
        items={[
          ['Used', used ? formatBytes(used.bytes) : `Unknown: ${message}`],
          ['Files', used?.files.toLocaleString('en')],
          ['Measured', used && <Age time={used.time} ago />],
        ]}
      />
    </Section>
  );
}
