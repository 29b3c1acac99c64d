import type { ReactElement } from 'react';

export function Logo({ size }: { readonly size: number }): ReactElement {
  return (
    <svg width={size} height={size} viewBox="0 0 16 16" fill="var(--accent-solid)" aria-hidden="true">
      <circle cx="8" cy="4" r="3" />
      <circle cx="3.5" cy="12" r="3" opacity="0.75" />
      <circle cx="12.5" cy="12" r="3" opacity="0.5" />
    </svg>
  );
}
