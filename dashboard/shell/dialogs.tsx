import { type ReactElement, type ReactNode, Suspense } from 'react';
import { Observable } from '../api/observable.js';
import { useStore } from '../ui/store.js';
import { Boundary } from './boundary.js';

const shown = new Observable<{ readonly id: number; readonly content: ReactNode } | undefined>(undefined);
let lastId = 0;

/** Shows a dialog that stays open even if the row or panel that opened it disappears. Replaces the previous one. */
export function showDialog(render: (close: () => void) => ReactNode): void {
  const id = ++lastId;
  shown.set({ id, content: render(() => shown.get()?.id === id && shown.set(undefined)) });
}

export function DialogHost(): ReactElement {
  const dialog = useStore(shown);
  return (
    <Boundary key={dialog?.id}>
      <Suspense>{dialog?.content}</Suspense>
    </Boundary>
  );
}
