import { type ReactElement, type ReactNode, type RefObject, useId, useLayoutEffect, useRef } from 'react';
import { IconButton } from './button.js';
import { Text } from './text.js';

/** Keeps a `<dialog>` open as a modal while it is mounted. The element with `data-autofocus` gets the focus. */
export function useModal(): RefObject<HTMLDialogElement | null> {
  const ref = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => {
    const dialog = ref.current;
    dialog?.showModal();
    dialog?.querySelector<HTMLElement>('[data-autofocus]')?.focus();
    // Closing before the element is removed returns the focus to where it was.
    return () => dialog?.close();
  }, []);
  return ref;
}

interface DialogProps {
  readonly title: string;
  readonly onClose: () => void;
  readonly footer?: ReactNode;
  readonly size?: 'wide';
  readonly children?: ReactNode;
}

/** A modal dialog, open while it is mounted. */
export function Dialog({ title, onClose, footer, size, children }: DialogProps): ReactElement {
  const id = useId();
  return (
    <dialog
      ref={useModal()}
      className="dialog"
      data-size={size}
      aria-labelledby={id}
      onClose={({ currentTarget }) => currentTarget.open || onClose()}
    >
      <div className="dialog-header">
        <h2 id={id}>
          <Text>{title}</Text>
        </h2>
        <IconButton icon="close" label="Close dialog" tooltip={null} size="small" onClick={onClose} />
      </div>
      <div className="dialog-body">{children}</div>
      {footer && <div className="dialog-footer">{footer}</div>}
    </dialog>
  );
}
