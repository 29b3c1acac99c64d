import { useSyncExternalStore } from 'react';
import { createPreference, useStore } from './store.js';

/** `system`, `light` or `dark`. */
export const themePreference = createPreference('theme', 'system');
const systemDark = matchMedia('(prefers-color-scheme: dark)');

function applyTheme(): void {
  document.documentElement.dataset['theme'] = themePreference.get();
}
applyTheme();
themePreference.subscribe(applyTheme);

function followSystem(listener: () => void): () => void {
  systemDark.addEventListener('change', listener);
  return () => systemDark.removeEventListener('change', listener);
}

/** The theme in effect. Canvases depend on it to repaint. */
export function useTheme(): 'light' | 'dark' {
  const chosen = useStore(themePreference);
  const dark = useSyncExternalStore(followSystem, () => systemDark.matches);
  return chosen === 'dark' || (chosen !== 'light' && dark) ? 'dark' : 'light';
}

/** Resolves a colour token such as `--accent` to `rgb(…)`, for canvases, which cannot read `light-dark()`. */
export function tokenColor(token: string): string {
  const probe = document.body.appendChild(document.createElement('span'));
  probe.style.color = `var(${token})`;
  const { color } = getComputedStyle(probe);
  probe.remove();
  return color;
}
