/** A release's revisions, and the differences between any two. */
import { type ReactElement, useState } from 'react';
import { setQueryParams, useQueryParam } from '../../shell/url-state.js';
import { Age } from '../../ui/age.js';
import { Button } from '../../ui/button.js';
import { Card } from '../../ui/card.js';
import { Select } from '../../ui/inputs.js';
import { Stack } from '../../ui/page.js';
import { Pager } from '../../ui/pager.js';
import { Status } from '../../ui/status.js';
import { type Column, Table } from '../../ui/table.js';
import { type Release, type ReleaseRevision, rollbackTargets, statusOfRevision } from './release.js';
import { RollbackButton } from './release-rollback.js';
import { type Reveal, RevealButton } from './reveal-button.js';
import { RevisionDiff } from './revision-diff.js';
import { SummaryText } from './summary-text.js';

/** Helm keeps this many by default. Each row downloads its Secret. */
const PAGE_SIZE = 10;

/** The release must have a revision. */
export function ReleaseHistory({ release, reveal }: { release: Release; reveal: Reveal }): ReactElement {
  const { revisions } = release;
  const [[toText], [fromText, setFrom]] = [useQueryParam('revision'), useQueryParam('from')];
  const [offset, setOffset] = useState(0);
  const to = revisions.find(({ number }) => String(number) === toText) ?? revisions[0]!;
  const others = revisions.filter((revision) => revision !== to);
  const from =
    others.find(({ number }) => String(number) === fromText) ??
    others.find(({ number }) => number < to.number) ??
    others.at(-1);
  const targets = rollbackTargets(release);
  const actionsOf = (revision: ReleaseRevision): ReactElement => (
    <div className="row release-actions">
      {from && (
        <Button
          size="small"
          variant="ghost"
          icon="diff"
          aria-label={`Diff of revision ${revision.number}`}
          onClick={() => setQueryParams({ revision: String(revision.number), from: '' })}
        >
          Diff
        </Button>
      )}
      {targets.includes(revision) && <RollbackButton size="small" release={release} to={revision} />}
    </div>
  );
  const columns: Column<ReleaseRevision>[] = [
    { header: 'Revision', cell: ({ number }) => <strong className="numeric">{number}</strong> },
    {
      header: 'Status',
      cell: (revision) => <Status tone={statusOfRevision(revision).tone}>{statusOfRevision(revision).text}</Status>,
    },
    { header: 'Chart', wide: true, cell: (revision) => <SummaryText revision={revision} show="chart" /> },
    { header: 'App version', wide: true, cell: (revision) => <SummaryText revision={revision} show="appVersion" /> },
    {
      header: 'Description',
      wide: true,
      width: '32%',
      cell: (revision) => <SummaryText revision={revision} show="description" />,
    },
    {
      header: 'Created',
      align: 'right',
      wide: true,
      cell: ({ secret }) => <Age time={secret.creationTimestamp} ago />,
    },
    { header: '', cell: actionsOf },
  ];
  return (
    <Stack>
      <Card flush>
        <Table
          label="Revisions"
          columns={columns}
          rows={revisions.slice(offset, offset + PAGE_SIZE)}
          rowKey={({ secret }) => secret.uid}
          selected={(revision) => Boolean(from) && revision === to}
        />
        <Pager label="revisions" offset={offset} size={PAGE_SIZE} total={revisions.length} onChange={setOffset} />
      </Card>
      {from && (
        <Card
          title={`Changes in revision ${to.number}`}
          actions={
            <>
              <Select
                label="Compare with"
                value={String(from.number)}
                onChange={setFrom}
                options={others.map(({ number }) => ({
                  value: String(number),
                  label: `Compared with revision ${number}`,
                }))}
              />
              <RevealButton {...reveal} />
            </>
          }
        >
          <RevisionDiff from={from} to={to} isRevealed={reveal.isRevealed} />
        </Card>
      )}
    </Stack>
  );
}
