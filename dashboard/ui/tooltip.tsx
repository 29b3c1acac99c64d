import { type ReactElement, type ReactNode, useEffect, useRef, useState } from 'react';
import { placePopover } from './place-popover.js';

const SHOW_DELAY_MS = 350;
/** Long enough to move the pointer onto the tooltip, to select its text. */
const HIDE_DELAY_MS = 120;

/** Shows `content` while its one child element is hovered or has the keyboard focus. */
export function Tooltip({ content, children }: { content: ReactNode; children: ReactNode }): ReactElement {
  const [open, setOpen] = useState(false);
  const timer = useRef<ReturnType<typeof setTimeout>>(undefined);
  const change = (next: boolean, delayMs: number): void => {
    clearTimeout(timer.current);
    timer.current = setTimeout(() => setOpen(next), delayMs);
  };
  useEffect(() => () => clearTimeout(timer.current), []);
  return (
    <span
      className="tooltip-anchor"
      onPointerEnter={() => change(true, SHOW_DELAY_MS)}
      onPointerLeave={() => change(false, HIDE_DELAY_MS)}
      onFocus={({ target }) => target.matches(':focus-visible') && change(true, SHOW_DELAY_MS)}
      onBlur={() => change(false, 0)}
      onKeyDown={({ key }) => key === 'Escape' && change(false, 0)}
    >
      {children}
      {open && content && (
        <span ref={show} className="tooltip" role="tooltip" popover="manual">
          {content}
        </span>
      )}
    </span>
  );
}

function show(tooltip: HTMLElement | null): void {
  const anchor = tooltip?.parentElement?.firstElementChild;
  if (!tooltip || !anchor) return;
  tooltip.showPopover();
  placePopover(tooltip, anchor, 'center');
}
