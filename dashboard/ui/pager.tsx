import { type ReactElement, useEffect } from 'react';
import { IconButton } from './button.js';
import './pager.css';

interface PagerProps {
  /** What the rows are, in the plural. */
  readonly label: string;
  readonly offset: number;
  readonly size: number;
  readonly total: number;
  readonly onChange: (offset: number) => void;
}

/** The footer of a list that has several pages. */
export function Pager({ label, offset, size, total, onChange }: PagerProps): ReactElement | null {
  useEffect(() => {
    // The list has shrunk.
    if (total > 0 && offset >= total) onChange(Math.floor((total - 1) / size) * size);
  }, [offset, total]);
  if (offset === 0 && total <= size) return null;
  const [first, last, all] = [Math.min(offset + 1, total), Math.min(offset + size, total), total].map((count) =>
    count.toLocaleString('en'),
  );
  return (
    <div className="pager">
      <span className="muted small numeric spacer">
        {first}–{last} of {all} {label}
      </span>
      <IconButton
        size="small"
        icon="chevron-left"
        label={`Previous page of ${label}`}
        disabledReason={offset === 0 ? 'This is the first page.' : undefined}
        onClick={() => onChange(Math.max(0, offset - size))}
      />
      <IconButton
        size="small"
        icon="chevron-right"
        label={`Next page of ${label}`}
        disabledReason={offset + size >= total ? 'This is the last page.' : undefined}
        onClick={() => onChange(offset + size)}
      />
    </div>
  );
}
