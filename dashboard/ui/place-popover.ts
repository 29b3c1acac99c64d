const MARGIN_PX = 6;

/** Puts an open popover below its anchor, or above if there is no room, and keeps it inside the window. */
export function placePopover(popover: HTMLElement, anchor: Element, align: 'start' | 'center' | 'end'): void {
  const box = anchor.getBoundingClientRect();
  const { offsetWidth: width, offsetHeight: height } = popover;
  const left = { start: box.left, center: box.left + (box.width - width) / 2, end: box.right - width }[align];
  const fitsBelow = box.bottom + height + 2 * MARGIN_PX <= innerHeight;
  popover.style.left = `${Math.max(MARGIN_PX, Math.min(left, innerWidth - width - MARGIN_PX))}px`;
  popover.style.top = `${fitsBelow ? box.bottom + MARGIN_PX : Math.max(MARGIN_PX, box.top - height - MARGIN_PX)}px`;
}
