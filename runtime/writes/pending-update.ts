/** Tells from an update's message alone which fields it leaves as they are. */
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import type { Patch, Replace } from '../../schemas/messages/resource.js';
import { type ObjectKey, splitKey } from '../../schemas/meta/object.js';
import { isJsonObject } from '../../schemas/patch/json-value.js';
import type { PendingUpdate } from './admission-plugin.js';

export function pendingUpdate(definition: KindDefinition, key: ObjectKey, message: Replace | Patch): PendingUpdate {
  const mayChange = (...path: readonly string[]): boolean => mayChangeField(message, path);
  const { namespace } = splitKey(key);
  return { definition, operation: 'UPDATE', subresource: message.target, key, namespace, mayChange };
}

/** A replace and an apply also remove what they omit. A Scale has other paths than its object. */
function mayChangeField(message: Replace | Patch, path: readonly string[]): boolean {
  if (!('patchType' in message) || message.patchType === 'apply' || message.target === 'scale') return true;
  const { patchType, patch } = message;
  if (patchType !== 'json') return mayMerge(patch, path);
  return !Array.isArray(patch) || patch.some((operation: unknown) => mayOperate(operation, path));
}

/** A directive of a strategic patch, such as `$patch` or `$retainKeys`, may affect all of its siblings. */
function mayMerge(patch: unknown, [name, ...rest]: readonly string[]): boolean {
  if (name === undefined || !isJsonObject(patch) || Object.keys(patch).some((key) => key.startsWith('$'))) return true;
  return Object.hasOwn(patch, name) && mayMerge(patch[name], rest);
}

function mayOperate(operation: unknown, path: readonly string[]): boolean {
  if (!isJsonObject(operation)) return true;
  return overlaps(operation['path'], path) || (operation['op'] === 'move' && overlaps(operation['from'], path));
}

/** Whether the JSON pointer names the field, one of its parents, or something in it. */
function overlaps(pointer: unknown, path: readonly string[]): boolean {
  if (typeof pointer !== 'string' || !pointer.startsWith('/')) return true;
  const names = pointer.split('/').slice(1, path.length + 1);
  return names.every((name, at) => name.replaceAll('~1', '/').replaceAll('~0', '~') === path[at]);
}
