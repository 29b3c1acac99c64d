import { type ReactElement, type ReactNode, useEffect } from 'react';
import { Link } from 'wouter';
import { Text, visibleText } from './text.js';

interface PageProps {
  readonly title: string;
  readonly description?: ReactNode;
  /** The pages above this one. */
  readonly breadcrumb?: readonly { readonly label: string; readonly href: string }[];
  readonly status?: ReactNode;
  readonly actions?: ReactNode;
  /** Takes exactly the available height, for a child with `flex: 1; min-height: 0` that scrolls by itself. */
  readonly fill?: boolean;
  readonly children?: ReactNode;
}

export function Page({ title, description, breadcrumb, status, actions, fill, children }: PageProps): ReactElement {
  useEffect(() => {
    document.title = `${visibleText(title)} · Troupe`;
  }, [title]);
  return (
    <div className={fill ? 'page page-fill' : 'page'}>
      <header className="page-header">
        <div className="page-heading">
          {breadcrumb && (
            <nav className="breadcrumb" aria-label="Breadcrumb">
              {breadcrumb.map(({ label, href }) => (
                <Link key={href} href={href}>
                  <Text>{label}</Text>
                </Link>
              ))}
            </nav>
          )}
          <Row gap={3}>
            <h1>
              <Text>{title}</Text>
            </h1>
            {status}
          </Row>
          {description && <div className="muted">{description}</div>}
        </div>
        {actions && <Row>{actions}</Row>}
      </header>
      {children}
    </div>
  );
}

interface GroupProps {
  /** A step of the spacing scale. */
  readonly gap?: 1 | 2 | 3 | 4 | 5 | 6;
  readonly children?: ReactNode;
}

export function Row({ gap = 2, children }: GroupProps): ReactElement {
  return (
    <div className="row" style={{ gap: `var(--space-${gap})` }}>
      {children}
    </div>
  );
}

export function Stack({ gap = 4, children }: GroupProps): ReactElement {
  return (
    <div className="stack" style={{ gap: `var(--space-${gap})` }}>
      {children}
    </div>
  );
}

export function Toolbar({ children }: { children?: ReactNode }): ReactElement {
  return <div className="toolbar">{children}</div>;
}

/** As many equal columns of at least `min` pixels as fit. */
export function Grid({ min = 360, children }: { min?: number; children?: ReactNode }): ReactElement {
  return (
    <div className="grid" style={{ gridTemplateColumns: `repeat(auto-fit, minmax(min(${min}px, 100%), 1fr))` }}>
      {children}
    </div>
  );
}
