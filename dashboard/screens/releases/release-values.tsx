/** The values, manifest and notes of a revision, once the user has asked for them. */
import type { ReactElement } from 'react';
import { useQueryParam } from '../../shell/url-state.js';
import { Card } from '../../ui/card.js';
import { CodeBlock, CommandLine, CopyButton } from '../../ui/code.js';
import { Segmented, Select } from '../../ui/inputs.js';
import { Stack, Toolbar } from '../../ui/page.js';
import { Empty, ErrorState, Loading } from '../../ui/states.js';
import { helmCommand, type Release } from './release.js';
import { boundedText, valuesText } from './release-content.js';
import type { ReleasePayload } from './release-payload.js';
import { type Reveal, RevealButton } from './reveal-button.js';
import { usePayloads } from './use-payload.js';

interface Part {
  readonly value: string;
  readonly label: string;
  readonly textOf: (payload: ReleasePayload) => string;
  readonly empty: string;
  /** The argument of `helm get`, if one prints the same. */
  readonly get?: string;
}

const PARTS: readonly Part[] = [
  {
    value: 'supplied',
    label: 'Supplied',
    textOf: ({ values }) => valuesText(values),
    empty: "This revision uses only the chart's defaults",
    get: 'values',
  },
  { value: 'defaults', label: 'Defaults', textOf: ({ defaults }) => valuesText(defaults), empty: 'No default values' },
  {
    value: 'manifest',
    label: 'Manifest',
    textOf: ({ manifest }) => boundedText(manifest),
    empty: 'The manifest is empty',
    get: 'manifest',
  },
  { value: 'notes', label: 'Notes', textOf: ({ notes }) => boundedText(notes), empty: 'No notes', get: 'notes' },
];

export function ReleaseValues({ release, reveal }: { release: Release; reveal: Reveal }): ReactElement {
  const [[partText, setPart], [revisionText, setRevision]] = [
    useQueryParam('show', 'supplied'),
    useQueryParam('revision'),
  ];
  const part = PARTS.find(({ value }) => value === partText) ?? PARTS[0]!;
  const revision = release.revisions.find(({ number }) => String(number) === revisionText) ?? release.revisions[0]!;
  const { data: text, error } = usePayloads(part.value, reveal.isRevealed ? [revision] : undefined, part.textOf);
  const content = text ? (
    <div className="release-text">
      <CopyButton text={text} />
      <CodeBlock>{text}</CodeBlock>
    </div>
  ) : error ? (
    <ErrorState title="Could not show the revision" error={error} />
  ) : text === '' ? (
    <Empty icon="file" title={part.empty} />
  ) : (
    <Loading />
  );
  return (
    <Stack>
      <Toolbar>
        <Segmented label="Show" options={PARTS} value={part.value} onChange={setPart} />
        <Select
          label="Revision"
          value={String(revision.number)}
          onChange={setRevision}
          options={release.revisions.map(({ number }) => ({ value: String(number), label: `Revision ${number}` }))}
        />
        <RevealButton {...reveal} />
      </Toolbar>
      <Card>
        {reveal.isRevealed ? (
          content
        ) : (
          <Empty icon="lock" title="The values are hidden">
            Values, manifests and notes often contain passwords.
          </Empty>
        )}
      </Card>
      {part.get && <CommandLine command={helmCommand(['get', part.get], release, `--revision=${revision.number}`)} />}
    </Stack>
  );
}
