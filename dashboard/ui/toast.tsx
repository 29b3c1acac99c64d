import type { ReactElement } from 'react';
import { Observable } from '../api/observable.js';
import { IconButton } from './button.js';
import { describeError, titleOfFailure } from './states.js';
import { StatusIcon, type Tone } from './status.js';
import { useStore } from './store.js';
import { Text } from './text.js';

interface Toast {
  readonly id: number;
  readonly tone: Tone;
  readonly title: string;
  readonly detail?: string;
}

const TOASTS_MAX = 4;
const SHOWN_MS = 6000;
const toasts = new Observable<readonly Toast[]>([]);
let lastId = 0;

function dismiss(id: number): void {
  toasts.set(toasts.get().filter((shown) => shown.id !== id));
}

/** Reports the result of an action. Errors, and warnings with details, stay until they are dismissed. */
export function toast(title: string, tone: Tone = 'ok', detail?: string): void {
  const id = ++lastId;
  toasts.set([...toasts.get(), { id, tone, title, detail }].slice(-TOASTS_MAX));
  const stays = tone === 'error' || (tone === 'warning' && detail !== undefined);
  if (!stays) setTimeout(() => dismiss(id), SHOWN_MS);
}

export function toastError(title: string, error: unknown): void {
  const { message, auditId } = describeError(error);
  toast(titleOfFailure(title, error), 'error', auditId ? `${message} (audit ID ${auditId})` : message);
}

export function Toasts(): ReactElement {
  return (
    <section className="toasts" aria-label="Notifications" aria-live="polite">
      {useStore(toasts).map(({ id, tone, title, detail }) => (
        <div key={id} className="toast">
          <StatusIcon tone={tone} />
          <div className="notice-body">
            <Text>{title}</Text>
            {detail && (
              <p className="muted small">
                <Text>{detail}</Text>
              </p>
            )}
          </div>
          <IconButton icon="close" label="Dismiss" size="small" onClick={() => dismiss(id)} />
        </div>
      ))}
    </section>
  );
}
