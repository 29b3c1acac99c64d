import type { ReactElement, ReactNode } from 'react';
import { Button } from './button.js';
import { Icon, type IconName } from './icon.js';
import { StatusIcon, type Tone } from './status.js';
import { Text } from './text.js';

interface EmptyProps {
  readonly title: string;
  readonly icon?: IconName;
  readonly tone?: Tone;
  /** The next step, as buttons. */
  readonly action?: ReactNode;
  readonly children?: ReactNode;
}

export function Empty({ title, icon = 'box', tone = 'neutral', action, children }: EmptyProps): ReactElement {
  return (
    <div className="state" data-tone={tone}>
      <span className="state-icon">
        <Icon name={icon} size={18} />
      </span>
      <strong className="wrap">
        <Text>{title}</Text>
      </strong>
      {children && <div className="state-body">{children}</div>}
      {action && <div className="row">{action}</div>}
    </div>
  );
}

/** Appears only after a moment, so that fast answers do not flicker. */
export function Loading({ label = 'Loading' }: { label?: string }): ReactElement {
  return (
    <div className="state state-loading" role="status" aria-busy="true">
      <Icon name="spinner" />
      {label}…
    </div>
  );
}

interface ForbiddenProps {
  readonly verb: string;
  readonly resource: string;
  /** Absent for a cluster-scoped resource, and empty if any namespace would do. */
  readonly namespaces?: readonly string[];
}

function describeScope(namespaces: readonly string[] | undefined): string {
  if (!namespaces) return 'across the cluster';
  if (namespaces.length === 0) return 'in at least one namespace';
  return `in ${namespaces.length === 1 ? 'namespace' : 'one of the namespaces'} ${namespaces.join(', ')}`;
}

export function Forbidden({ verb, resource, namespaces }: ForbiddenProps): ReactElement {
  return (
    <Empty icon="lock" title="Permission needed">
      You need permission to{' '}
      <strong>
        {verb} <Text>{resource}</Text>
      </strong>{' '}
      <Text>{describeScope(namespaces)}</Text>.
    </Empty>
  );
}

/** The parts of an API error, a Status or any thrown value that are worth showing. */
export function describeError(error: unknown): { message: string; code?: number; auditId?: string } {
  if (typeof error !== 'object' || error === null) return { message: String(error) };
  const { message, code, auditId } = error as { message?: string; code?: number; auditId?: string };
  return { message: message || 'Unknown error', code, auditId };
}

/** Shows the server's message. For a 403 that message names the missing verb, resource and namespace. */
export function ErrorState({
  error,
  title,
  retry,
}: {
  error: unknown;
  title?: string;
  retry?: () => void;
}): ReactElement {
  const { message, code, auditId } = describeError(error);
  if (code === 403)
    return (
      <Empty icon="lock" title="Permission needed">
        <Text>{message}</Text>
      </Empty>
    );
  return (
    <Empty
      icon={code === 404 ? 'search' : 'warning'}
      tone={code === 404 ? 'neutral' : 'error'}
      title={title ?? (code === 404 ? 'Not found' : 'The request failed')}
      action={retry && <Button onClick={retry}>Try again</Button>}
    >
      <p role="alert">
        <Text>{message}</Text>
      </p>
      {auditId && (
        <p className="small">
          Audit ID{' '}
          <code>
            <Text>{auditId}</Text>
          </code>
        </p>
      )}
    </Empty>
  );
}

interface NoticeProps {
  readonly tone?: Tone;
  readonly title?: ReactNode;
  readonly action?: ReactNode;
  readonly children?: ReactNode;
}

/** A message inside a page or dialog. */
export function Notice({ tone = 'neutral', title, action, children }: NoticeProps): ReactElement {
  return (
    <div className="notice" data-tone={tone} role={tone === 'error' ? 'alert' : 'status'}>
      {tone === 'neutral' ? <Icon name="info" size={14} /> : <StatusIcon tone={tone} />}
      <div className="notice-body">
        {title && <strong>{title}</strong>}
        {children && <div className="secondary">{children}</div>}
      </div>
      {action}
    </div>
  );
}

/** A title such as "Not saved" would be untrue of a write that may have been carried out. */
export function titleOfFailure(title: string, error: unknown): string {
  return error instanceof Error && 'isResultUnknown' in error ? 'The result is unknown' : title;
}

export function ErrorNotice({ title, error }: { title: string; error: unknown }): ReactElement {
  const { message, auditId } = describeError(error);
  return (
    <Notice tone="error" title={titleOfFailure(title, error)}>
      <Text>{message}</Text>
      {auditId && (
        <p className="small">
          Audit ID{' '}
          <code>
            <Text>{auditId}</Text>
          </code>
        </p>
      )}
    </Notice>
  );
}
