import type { ReactElement, ReactNode } from 'react';

export type Tone = 'ok' | 'warning' | 'error' | 'progress' | 'neutral';

const SHAPES: Record<Tone, ReactElement> = {
  ok: <circle cx="7" cy="7" r="3.5" />,
  neutral: <circle cx="7" cy="7" r="3.25" fill="none" stroke="currentColor" strokeWidth="1.5" />,
  progress: <path fillRule="evenodd" d="M7 1.5a5.5 5.5 0 1 0 0 11a5.5 5.5 0 0 0 0-11M7 3v8a4 4 0 0 1 0-8" />,
  warning: (
    <path
      fillRule="evenodd"
      d="M6.1 1.6a1 1 0 0 1 1.8 0l5.4 9.5a1 1 0 0 1-.9 1.5H1.6a1 1 0 0 1-.9-1.5zM6.3 4.75v3.75h1.4V4.75zM6.3 9.5v1.4h1.4V9.5z"
    />
  ),
  error: (
    <path
      fillRule="evenodd"
      d="M7 1a6 6 0 1 0 0 12A6 6 0 0 0 7 1M5 4L4 5l2 2l-2 2l1 1l2-2l2 2l1-1l-2-2l2-2l-1-1l-2 2z"
    />
  ),
};

/** Each tone has its own shape, so that colour is never the only signal. Give a `label` if no word stands next to it. */
export function StatusIcon({ tone, label }: { tone: Tone; label?: string }): ReactElement {
  return (
    <svg
      className="status-icon"
      data-tone={tone}
      width="14"
      height="14"
      viewBox="0 0 14 14"
      fill="currentColor"
      {...(label ? { role: 'img', 'aria-label': label } : { 'aria-hidden': true })}
    >
      {SHAPES[tone]}
    </svg>
  );
}

export function Status({ tone, children }: { tone: Tone; children: ReactNode }): ReactElement {
  return (
    <span className="status" data-tone={tone}>
      <StatusIcon tone={tone} />
      <span className="truncate">{children}</span>
    </span>
  );
}

export function Badge({ tone = 'neutral', children }: { tone?: Tone; children: ReactNode }): ReactElement {
  return (
    <span className="badge" data-tone={tone}>
      {children}
    </span>
  );
}
