import { useEffect, useRef } from 'react';
import { createPreference } from '../ui/store.js';

export interface Shortcut {
  /** A `KeyboardEvent.key`, or `g` and a second key, such as `g o`. */
  readonly key: string;
  readonly description: string;
  readonly run: () => void;
}

/** `on` or `off`. Single keys get in the way of speech input. */
export const singleKeysPreference = createPreference('single-keys', 'on');

const SEQUENCE_MS = 1500;
const registered: Shortcut[] = [];
let prefixAtMs = -Infinity;

/** The shortcuts in effect: of those with the same key, the one registered last. */
export function activeShortcuts(): Shortcut[] {
  return [...new Map(registered.map((shortcut) => [shortcut.key, shortcut])).values()];
}

export function registerShortcut(shortcut: Shortcut): () => void {
  registered.push(shortcut);
  return () => void registered.splice(registered.indexOf(shortcut), 1);
}

/** Binds a key while the component is mounted, and lists it in the help. It is off in text fields and dialogs. */
export function useShortcut(key: string, description: string, run: (() => void) | undefined): void {
  const latest = useRef(run);
  latest.current = run;
  const enabled = run !== undefined;
  useEffect(
    () => (enabled ? registerShortcut({ key, description, run: () => latest.current?.() }) : undefined),
    [key, description, enabled],
  );
}

addEventListener('keydown', (event) => {
  const { key, target, timeStamp } = event;
  if (event.defaultPrevented || event.ctrlKey || event.metaKey || event.altKey || event.isComposing) return;
  if (!(target instanceof Element) || document.querySelector('dialog[open], .menu:popover-open')) return;
  if (target.closest('input:not([type=checkbox]), textarea, select, [contenteditable=true]')) return;
  if (key === 'Enter' && target.closest('a, button, summary')) return;
  if (key.length === 1 && singleKeysPreference.get() === 'off') return;
  const pressed = timeStamp - prefixAtMs < SEQUENCE_MS ? `g ${key}` : key;
  prefixAtMs = pressed === 'g' ? timeStamp : -Infinity;
  const shortcut = registered.findLast((candidate) => candidate.key === pressed);
  if (!shortcut) return;
  event.preventDefault();
  shortcut.run();
});
