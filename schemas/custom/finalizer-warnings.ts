/** Custom resources may have any finalizer. Kubernetes only warns about unqualified names, which could collide. */
import { qualifiedName } from '../meta/names.js';
import type { KubeObject } from '../meta/object.js';

const STANDARD: readonly string[] = ['kubernetes', 'orphan', 'foregroundDeletion'];

/** Returns warnings for the finalizers that `previous` did not have. */
export function finalizerWarnings({ metadata }: KubeObject, previous?: KubeObject): string[] {
  const known = new Set(previous?.metadata.finalizers);
  const added = [...new Set(metadata.finalizers ?? [])].filter((name) => !known.has(name)).sort();
  return added.flatMap((name) => {
    const quoted = JSON.stringify(name);
    const messages = [...qualifiedName(name)];
    if (!name.includes('/') && !STANDARD.includes(name)) {
      const path = name.includes('.') ? ' including a path (/)' : '';
      const reason = 'to avoid accidental conflicts with other finalizer writers';
      messages.push(`prefer a domain-qualified finalizer name${path} ${reason}`);
    }
    return messages.map((message) => `metadata.finalizers: ${quoted}: ${message}`);
  });
}
