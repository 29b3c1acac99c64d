import './diff.css';
import { type ReactElement, useMemo } from 'react';
import { type DiffLine, diffLines } from './line-diff.js';
import { plural, visibleText } from './text.js';

const CONTEXT_LINES = 4;
const SHOWN_LINES_MAX = 5000;
const SIGNS = { same: ' ', added: '+', removed: '-' };

/** Replaces each run of unchanged lines that is far from any change with its length. */
function fold(lines: readonly DiffLine[]): (DiffLine | number)[] {
  const folded: (DiffLine | number)[] = [];
  for (const [at, line] of lines.entries()) {
    const last = folded.at(-1);
    const near = lines.slice(Math.max(0, at - CONTEXT_LINES), at + CONTEXT_LINES + 1);
    if (near.some(({ kind }) => kind !== 'same')) folded.push(line);
    else if (typeof last === 'number') folded[folded.length - 1] = last + 1;
    else folded.push(1);
  }
  return folded;
}

/** A unified diff of two texts. */
export function Diff({
  before,
  after,
  label = 'Changes',
}: {
  before: string;
  after: string;
  label?: string;
}): ReactElement {
  const lines = useMemo(() => fold(diffLines(before, after)), [before, after]);
  return (
    <div className="diff mono" role="group" aria-label={label} tabIndex={0}>
      {lines.slice(0, SHOWN_LINES_MAX).map((line, index) =>
        typeof line === 'number' ? (
          <div key={index} className="diff-fold">
            {plural(line, 'unchanged line')}
          </div>
        ) : (
          <div key={index} className="diff-line" data-kind={line.kind}>
            <span className="diff-sign">{SIGNS[line.kind]}</span>
            <span>{visibleText(line.text)}</span>
          </div>
        ),
      )}
      {lines.length > SHOWN_LINES_MAX && (
        <div className="diff-fold">{plural(lines.length - SHOWN_LINES_MAX, 'more line')} not shown</div>
      )}
    </div>
  );
}
