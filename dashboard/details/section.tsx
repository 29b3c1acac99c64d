import type { ReactElement, ReactNode } from 'react';

export function Section({
  title,
  aside,
  children,
}: {
  title: string;
  aside?: ReactNode;
  children: ReactNode;
}): ReactElement {
  return (
    <div className="details-section">
      <div className="row">
        <h3>{title}</h3>
        <span className="spacer" />
        {aside}
      </div>
      {children}
    </div>
  );
}
