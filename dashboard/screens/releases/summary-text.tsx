import type { ReactElement } from 'react';
import { Text } from '../../ui/text.js';
import type { ReleaseRevision } from './release.js';
import type { RevisionSummary } from './release-payload.js';
import { useSummary } from './use-payload.js';

const CELL_LENGTH_MAX = 200;

export const chartText = ({ chart, chartVersion }: RevisionSummary): string => `${chart} ${chartVersion}`.trim();

/** A table cell from a revision's payload. The cells of a row share one download. */
export function SummaryText({
  revision,
  show,
}: {
  revision: ReleaseRevision | undefined;
  show: 'chart' | 'appVersion' | 'description';
}): ReactElement {
  const { data, error, isLoading } = useSummary(revision);
  const unknown = error && show === 'chart' ? (error.code === 403 ? 'No permission' : 'Unreadable') : '–';
  const text = data && (show === 'chart' ? chartText(data) : data[show]);
  return (
    <span className={text ? 'secondary wrap' : 'muted'} aria-busy={isLoading}>
      <Text>
        {text && text.length > CELL_LENGTH_MAX
          ? `${text.slice(0, CELL_LENGTH_MAX)}…`
          : text || (isLoading ? '' : unknown)}
      </Text>
    </span>
  );
}
