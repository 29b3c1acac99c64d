import type { KeyboardEvent } from 'react';

/** Moves the focus among the elements that match `selector` with the arrow keys, Home and End. Returns the new one. */
export function moveFocus(
  event: KeyboardEvent<HTMLElement>,
  selector: string,
  axis: 'x' | 'y',
): HTMLElement | undefined {
  const items = [...event.currentTarget.querySelectorAll<HTMLElement>(selector)];
  const at = items.indexOf(event.target as HTMLElement);
  const [back, forward] = axis === 'x' ? ['ArrowLeft', 'ArrowRight'] : ['ArrowUp', 'ArrowDown'];
  const steps: Record<string, number> = {
    [back]: Math.max(at, 0) - 1,
    [forward]: at + 1,
    ...(at >= 0 && { Home: 0, End: -1 }),
  };
  const to = steps[event.key];
  if (to === undefined) return undefined;
  event.preventDefault();
  const next = items.at(to % items.length);
  next?.focus();
  return next;
}
