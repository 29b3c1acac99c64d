import type { ReactElement } from 'react';
import type { Tone } from './status.js';

interface MeterProps {
  readonly label: string;
  readonly value: number;
  readonly max: number;
  /** By default a warning from 90% on. */
  readonly tone?: Tone;
  /** Shown next to the bar. By default the percentage; empty for nothing. */
  readonly text?: string;
}

export function Meter({ label, value, max, tone, text }: MeterProps): ReactElement {
  const percent = max > 0 ? Math.round((value / max) * 100) : 0;
  const filled = Math.max(0, Math.min(100, percent));
  const shown = text ?? `${percent}%`;
  return (
    <span
      className="meter"
      role="meter"
      aria-label={label}
      aria-valuenow={filled}
      aria-valuemin={0}
      aria-valuemax={100}
      aria-valuetext={shown || undefined}
      data-tone={tone ?? (percent >= 90 ? 'warning' : 'progress')}
    >
      <span className="meter-track">
        <span className="meter-fill" style={{ width: `${filled}%` }} />
      </span>
      {shown && <span className="meter-text">{shown}</span>}
    </span>
  );
}
