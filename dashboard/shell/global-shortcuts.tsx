import { useEffect, useLayoutEffect } from 'react';
import { navigate } from 'wouter/use-browser-location';
import { showDialog } from './dialogs.js';
import { Help } from './help.js';
import { Palette } from './palette.js';
import { useScreens } from './screens.js';
import { registerShortcut, type Shortcut } from './shortcuts.js';

export const openPalette = (): void => showDialog((close) => <Palette onClose={close} />);
export const openHelp = (): void => showDialog((close) => <Help onClose={close} />);

function focusFilter(): void {
  const within = document.activeElement?.closest('.dock-panel:not([hidden]), .dock') ?? document.querySelector('main')!;
  const filter = [...within.querySelectorAll<HTMLInputElement>('input[type=search]')].find(
    (input) => input.offsetParent && !input.closest('[inert]'),
  );
  if (filter) filter.focus();
  else openPalette();
}

const GLOBAL: readonly Shortcut[] = [
  { key: ':', description: 'Search and run commands', run: openPalette },
  { key: '/', description: 'Filter', run: focusFilter },
  { key: '?', description: 'Show this help', run: openHelp },
];

// Registered before any screen's shortcuts, which therefore take precedence.
for (const shortcut of GLOBAL) registerShortcut(shortcut);

/** `g` and a letter open a screen. */
export function useScreenKeys(): void {
  const screens = useScreens();
  useLayoutEffect(() => {
    const removers = screens.map(({ key, title, path }) =>
      registerShortcut({ key: `g ${key}`, description: title, run: () => navigate(path) }),
    );
    return () => removers.forEach((remove) => remove());
  }, [screens]);
}

/** Ctrl-K works in text fields too, but not in a terminal, which consumes it, or over a dialog. */
export function usePaletteKey(): void {
  useEffect(() => {
    const onKeyDown = (event: KeyboardEvent): void => {
      if (event.key !== 'k' || !(event.ctrlKey || event.metaKey) || event.defaultPrevented) return;
      event.preventDefault();
      if (!document.querySelector('dialog[open]')) openPalette();
    };
    addEventListener('keydown', onKeyDown);
    return () => removeEventListener('keydown', onKeyDown);
  }, []);
}
