import { type ReactElement, useEffect, useState } from 'react';
import { IconButton } from '../../ui/button.js';
import { Checkbox, SearchInput, Select } from '../../ui/inputs.js';
import { toastError } from '../../ui/toast.js';
import type { LogFilter } from './log-query.js';
import { type KnownContainer, runChoices } from './log-runs.js';

interface LogToolbarProps {
  readonly filter: LogFilter;
  readonly onFilter: (change: Partial<LogFilter>) => void;
  readonly known: readonly KnownContainer[];
  /** The pod, if the viewer is about only one. */
  readonly onlyPod: string | undefined;
  readonly isRaw: boolean;
  readonly onRaw: (isRaw: boolean) => void;
  readonly download: () => Promise<void>;
}

const TYPING_MS = 300;
const CHOICES_MAX = 200;
/** Escaping doubles this at most, and the server takes 1,000 characters. */
const SEARCH_LENGTH_MAX = 490;

function choices(all: string, names: readonly string[], chosen: string): { value: string; label: string }[] {
  const distinct = [...new Set([chosen, ...names.toReversed()])].filter(Boolean).slice(0, CHOICES_MAX).sort();
  return [{ value: '', label: all }, ...distinct.map((name) => ({ value: name, label: name }))];
}

export function LogToolbar({
  filter,
  onFilter,
  known,
  onlyPod,
  isRaw,
  onRaw,
  download,
}: LogToolbarProps): ReactElement {
  const [typed, setTyped] = useState(filter.search);
  const [isSaving, setSaving] = useState(false);
  useEffect(() => setTyped(filter.search), [filter.search]);
  useEffect(() => {
    const timer = setTimeout(() => onFilter({ search: typed }), TYPING_MS);
    return () => clearTimeout(timer);
  }, [typed]);
  const pod = onlyPod ?? filter.pod;
  const containers = choices(
    'All containers',
    known.map(({ container }) => container),
    filter.container,
  );
  const own = known.filter((each) => each.pod === pod && [each.container, ''].includes(filter.container));
  const runs = runChoices(own, filter.attempt);
  const save = (): void => {
    setSaving(true);
    void download()
      .catch((error: unknown) => toastError('Could not download the log', error))
      .finally(() => setSaving(false));
  };
  return (
    <div className="toolbar log-toolbar">
      <SearchInput label="Search logs" value={typed} onChange={setTyped} maxLength={SEARCH_LENGTH_MAX} />
      <Checkbox label="Regex" value={filter.isRegex} onChange={(isRegex) => onFilter({ isRegex })} />
      <span className="spacer" />
      {!onlyPod && (
        <Select
          label="Pod"
          value={pod}
          options={choices(
            'All pods',
            known.map((each) => each.pod),
            pod,
          )}
          onChange={(value) => onFilter({ pod: value, attempt: '' })}
        />
      )}
      {containers.length > 2 && (
        <Select
          label="Container"
          value={filter.container}
          options={containers}
          onChange={(container) => onFilter({ container, attempt: '' })}
        />
      )}
      {pod && runs.length > 0 && (
        <Select label="Run" value={filter.attempt} options={runs} onChange={(attempt) => onFilter({ attempt })} />
      )}
      <Checkbox label="Raw JSON" value={isRaw} onChange={onRaw} />
      <IconButton icon="download" label="Download log" busy={isSaving} onClick={save} />
    </div>
  );
}
