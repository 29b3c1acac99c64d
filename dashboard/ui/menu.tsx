import { type ReactElement, type ReactNode, useId, useLayoutEffect, useRef, useState } from 'react';
import { Button, type ButtonProps } from './button.js';
import { Icon, type IconName } from './icon.js';
import { placePopover } from './place-popover.js';
import { moveFocus } from './roving-focus.js';

interface MenuProps {
  readonly label: string;
  readonly button: ButtonProps;
  readonly align?: 'start' | 'end';
  /** `MenuItem`s and other controls, mounted only while the menu is open. */
  readonly children: ReactNode;
}

const CONTROLS = 'button, input';

/** A button that opens a popover. Arrow keys move among its controls; Escape or a click outside closes it. */
export function Menu({ label, button, align = 'end', children }: MenuProps): ReactElement {
  const id = useId();
  const trigger = useRef<HTMLButtonElement>(null);
  const [open, setOpen] = useState(false);
  const menu = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    if (!open) return;
    const place = (): void => placePopover(menu.current!, trigger.current!, align);
    place();
    menu.current!.querySelector<HTMLElement>(CONTROLS)?.focus();
    addEventListener('resize', place);
    return () => removeEventListener('resize', place);
  }, [open, align]);
  return (
    <>
      <Button {...button} ref={trigger} popoverTarget={id} />
      <div
        id={id}
        ref={menu}
        className="menu"
        popover="auto"
        role="group"
        aria-label={label}
        style={{ opacity: open ? 1 : 0 }}
        onToggle={({ newState, target, currentTarget }) => target === currentTarget && setOpen(newState === 'open')}
        onKeyDown={(event) => moveFocus(event, CONTROLS, 'y')}
      >
        {open && children}
      </div>
    </>
  );
}

export function MenuItem({
  icon,
  onClick,
  children,
}: {
  icon?: IconName;
  onClick: () => void;
  children: ReactNode;
}): ReactElement {
  return (
    <button
      type="button"
      className="menu-item"
      onClick={({ currentTarget }) => {
        currentTarget.closest<HTMLElement>('[popover]')?.hidePopover();
        onClick();
      }}
    >
      {icon && <Icon name={icon} size={15} />}
      {children}
    </button>
  );
}
