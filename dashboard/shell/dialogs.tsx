import { type ReactElement, type ReactNode } from 'react';
import { Observable } from '../api/observable.js';
import { Dialog } from '../ui/dialog.js';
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
  const frame = (state: ReactElement, hasFailed: boolean): ReactNode =>
    hasFailed && (
      <Dialog title="Error" onClose={() => shown.set(undefined)}>
        {state}
      </Dialog>
    );
  return (
    <Boundary key={dialog?.id} frame={frame}>
      {dialog?.content}
    </Boundary>
  );
}
