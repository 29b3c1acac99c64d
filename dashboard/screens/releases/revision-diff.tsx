import type { ReactElement } from 'react';
import { usePreviousWhileLoading } from '../../data/live.js';
import { Diff } from '../../ui/diff.js';
import { Row, Stack } from '../../ui/page.js';
import { ErrorNotice, Loading, Notice } from '../../ui/states.js';
import { Badge } from '../../ui/status.js';
import { plural, Text, visibleText } from '../../ui/text.js';
import type { ReleaseRevision } from './release.js';
import { changesBetween } from './release-content.js';
import { chartText } from './summary-text.js';
import { usePayloads } from './use-payload.js';

interface RevisionDiffProps {
  readonly from: ReleaseRevision;
  readonly to: ReleaseRevision;
  readonly isRevealed: boolean;
  /** The change is about to be made, so its dangers are pointed out. */
  readonly isPlanned?: boolean;
}

const CHANGES_MAX = 100;
const HOLDS_DATA = /^(PersistentVolumeClaim|PersistentVolume|Namespace|CustomResourceDefinition) /;

/** What differs between two revisions: always the names, and the lines only if they are revealed. */
export function RevisionDiff({ from, to, isRevealed, isPlanned }: RevisionDiffProps): ReactElement {
  const loaded = usePayloads(`diff ${isRevealed}`, [from, to], (before, after) => {
    const changes = changesBetween(before, after);
    return {
      charts: [chartText(before.summary), chartText(after.summary)] as const,
      total: changes.length,
      removedData: changes
        .filter(({ kind, title }) => kind === 'Removed' && HOLDS_DATA.test(title))
        .map(({ title }) => title),
      changes: changes
        .slice(0, CHANGES_MAX)
        .map(({ title, kind, ...lines }) => ({ title, kind, lines: isRevealed ? lines : undefined })),
    };
  });
  const { data, error } = usePreviousWhileLoading(loaded, `${from.secret.uid} ${to.secret.uid}`);
  if (!data) return error ? <ErrorNotice title="Could not compare the revisions" error={error} /> : <Loading />;
  const { charts, changes, total, removedData } = data;
  return (
    <Stack gap={isRevealed ? 4 : 2}>
      {isPlanned && removedData.length > 0 && (
        <Notice tone="warning" title="Data leaves the release">
          This rollback keeps these objects, but your own <code>helm rollback</code> can delete them:{' '}
          <Text>{removedData.slice(0, CHANGES_MAX).join(', ')}</Text>.
        </Notice>
      )}
      {charts[0] !== charts[1] && (
        <p className="wrap">
          The chart changes from <Text>{charts[0]}</Text> to <Text>{charts[1]}</Text>.
        </p>
      )}
      {total === 0 && <p className="muted">The values and the objects are the same.</p>}
      {changes.map(({ title, kind, lines }) => (
        <Stack key={title} gap={2}>
          <Row>
            <span className="release-change">
              <Badge>{kind}</Badge>
            </span>
            <span className="release-name wrap">
              <Text>{title}</Text>
            </span>
          </Row>
          {isRevealed && lines && <Diff {...lines} label={`Changes to ${visibleText(title)}`} />}
        </Stack>
      ))}
      {total > changes.length && <p className="muted">and {plural(total - changes.length, 'more object')}</p>}
    </Stack>
  );
}
