/** Unsaved edits. They belong to the tab, survive a reload, and are removed at logout with the rest of its storage. */
import { parseExactly } from '../../schemas/json/slow-json.js';
import { session } from '../api/session.js';
import type { Original } from './plan.js';

export interface Draft {
  readonly text: string;
  /** The text before the user typed. */
  readonly initialText: string;
  /** Absent for a new object. */
  readonly original?: Original;
  /** For new objects that name none. */
  readonly namespace?: string;
}

const inMemory = new Map<string, Draft>();
const storageKey = (id: string): string => `troupe.draft ${session.get().user?.name} ${id}`;
/** Browsers write sessionStorage to disk, so Secrets stay in memory. */
const isSecret = ({ text, original }: Draft): boolean =>
  original?.base['kind'] === 'Secret' || /kind["']?\s*:\s*["']?Secret\b/.test(text);

export function loadDraft(id: string): Draft | undefined {
  return (
    inMemory.get(id) ?? (parseExactly(sessionStorage.getItem(storageKey(id)) ?? 'null') as Draft | null) ?? undefined
  );
}

export function discardDraft(id: string): void {
  inMemory.delete(id);
  sessionStorage.removeItem(storageKey(id));
}

export function saveDraft(id: string, draft: Draft): void {
  discardDraft(id);
  if (draft.text === draft.initialText) return;
  inMemory.set(id, draft);
  try {
    if (!isSecret(draft)) sessionStorage.setItem(storageKey(id), JSON.stringify(draft));
  } catch {
    // The storage is full. The draft is still in memory, and the browser asks before a reload.
  }
}

addEventListener('beforeunload', (event) => {
  if (inMemory.size > 0) event.preventDefault();
});
