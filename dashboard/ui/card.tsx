import { type ReactElement, type ReactNode, useId } from 'react';
import { Link } from 'wouter';
import { StatusIcon, type Tone } from './status.js';

interface CardProps {
  readonly title?: ReactNode;
  readonly description?: ReactNode;
  readonly actions?: ReactNode;
  /** No padding, for a table or a list. */
  readonly flush?: boolean;
  readonly className?: string;
  readonly children?: ReactNode;
}

/** With a title, a card is a region of that name, so titles must be unique on a screen. */
export function Card({ title, description, actions, flush, className = '', children }: CardProps): ReactElement {
  const id = useId();
  return (
    <section className={`card ${className}`} aria-labelledby={title ? id : undefined}>
      {(title || actions) && (
        <div className="card-header">
          <div>
            {title && <h2 id={id}>{title}</h2>}
            {description && <div className="muted small">{description}</div>}
          </div>
          {actions && <div className="row">{actions}</div>}
        </div>
      )}
      <div className={flush ? 'card-body card-flush' : 'card-body'}>{children}</div>
    </section>
  );
}

export function Stats({ children }: { children: ReactNode }): ReactElement {
  return <div className="stats">{children}</div>;
}

interface StatProps {
  readonly label: string;
  readonly value: ReactNode;
  readonly detail?: ReactNode;
  readonly tone?: Tone;
  readonly href?: string;
}

export function Stat({ label, value, detail, tone, href }: StatProps): ReactElement {
  const content = (
    <>
      <div className="stat-label">{label}</div>
      <div className="stat-value">
        {value}
        {(tone === 'warning' || tone === 'error') && <StatusIcon tone={tone} />}
      </div>
      {detail && <div className="muted small">{detail}</div>}
    </>
  );
  return href ? (
    <Link className="card stat" href={href}>
      {content}
    </Link>
  ) : (
    <div className="card stat">{content}</div>
  );
}
