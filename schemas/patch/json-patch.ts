/** JSON patch (RFC 6902). Each operation sees the results of earlier ones. The input is never mutated. */
import { BadRequestError, RequestEntityTooLargeError } from '../errors.js';
import { sizeOf } from '../json/value-size.js';
import { deepEqual } from '../meta/deep-equal.js';
import { api } from '../limits.js';
import { cloneJson } from '../meta/clone.js';
import { isJsonObject, setOwn, valueAt } from './json-value.js';
import { goTypeOf } from './merge-patch.js';
import { PatchTestError, UnprocessablePatchError } from './patch-errors.js';

interface Operation {
  op: string;
  path: string;
  from?: string;
  value?: unknown;
}

const ABSENT = Symbol('absent');

/**
 * Ignores anything before the first slash. Returns undefined if there is no slash, since that names nothing in the
 * document.
 */
function pointer(path: string): string[] | undefined {
  const tokens = path.split('/').slice(1);
  return tokens.length === 0
    ? undefined
    : tokens.map((token) => (token.includes('~') ? token.replaceAll('~1', '/').replaceAll('~0', '~') : token));
}

function indexIn(list: readonly unknown[], token: string, max: number): number {
  const index = /^[+-]?\d{1,15}$/.test(token) ? Number(token) : Number.NaN;
  const actual = index < 0 ? index + max + 1 : index; // Negative indexes count from the end, as in Kubernetes' library.
  if (!(actual >= 0 && actual <= max)) {
    throw new UnprocessablePatchError(
      `Unable to access invalid index: ${token}: invalid index referenced (${list.length})`,
    );
  }
  return actual;
}

function childOf(parent: unknown, token: string): unknown {
  if (Array.isArray(parent)) return parent[indexIn(parent, token, parent.length - 1)];
  if (!isJsonObject(parent) || !Object.hasOwn(parent, token)) return ABSENT;
  const value = valueAt(parent, token);
  return value === undefined ? ABSENT : value; // A modified object may have undefined properties.
}

/** Returns null for a missing field, and ABSENT if its parent is missing. Throws for a list index out of range. */
function find(document: unknown, path: string): unknown {
  const tokens = pointer(path);
  const last = tokens?.pop();
  if (!tokens || last === undefined) return ABSENT;
  let value = document;
  for (const token of tokens) value = childOf(value, token);
  if (!isContainer(value)) return ABSENT;
  const found = childOf(value, last);
  return found === ABSENT ? null : found;
}

const isContainer = (value: unknown): value is Container => Array.isArray(value) || isJsonObject(value);

type Container = unknown[] | Record<string, unknown>;
type Change = (container: Container, token: string) => void;

function setIn(container: Container, token: string, value: unknown): void {
  if (Array.isArray(container)) container[indexIn(container, token, container.length - 1)] = value;
  else setOwn(container, token, value);
}

/**
 * The document being patched. Each container is copied only on its first change, so that many operations on a large one
 * stay cheap.
 */
class PatchedDocument {
  /** Containers that this patch created and that have a single reference, so they can be mutated. */
  readonly #own = new WeakSet<object>();
  root: unknown;

  constructor(root: unknown) {
    this.root = root;
  }

  change({ op, path }: Pick<Operation, 'op' | 'path'>, change: Change): void {
    const tokens = pointer(path) ?? [];
    const last = tokens.pop();
    const missing = `${op} operation does not apply: doc is missing path: "${path}": missing value`;
    if (last === undefined) throw new UnprocessablePatchError(missing);
    let container = this.#writable(this.root, missing);
    this.root = container;
    for (const token of tokens) {
      const child = this.#writable(childOf(container, token), missing);
      setIn(container, token, child);
      container = child;
    }
    change(container, last);
  }

  #writable(value: unknown, missing: string): Container {
    if (!isContainer(value)) throw new UnprocessablePatchError(missing);
    if (this.#own.has(value)) return value;
    const copy = Array.isArray(value) ? [...value] : { ...value };
    this.#own.add(copy);
    return copy;
  }
}

function add(document: PatchedDocument, operation: Operation, value: unknown): void {
  document.change(operation, (container, token) => {
    if (!Array.isArray(container)) setOwn(container, token, value);
    else if (token === '-') container.push(value);
    else container.splice(indexIn(container, token, container.length), 0, value);
  });
}

function remove(document: PatchedDocument, operation: Pick<Operation, 'op' | 'path'>): void {
  document.change(operation, (container, token) => {
    if (Array.isArray(container)) container.splice(indexIn(container, token, container.length - 1), 1);
    else if (childOf(container, token) !== ABSENT) delete container[token];
    else throw new UnprocessablePatchError(`Unable to remove nonexistent key: ${token}: missing value`);
  });
}

/** Also sets a field that does not exist. */
function replace(document: PatchedDocument, operation: Operation): void {
  if (operation.path !== '')
    return document.change(operation, (container, token) => setIn(container, token, operation.value));
  if (!isContainer(operation.value))
    throw new UnprocessablePatchError('replace operation value must be object or array');
  document.root = operation.value;
}

function source(document: unknown, { op, from = '' }: Operation): unknown {
  const value = typeof from === 'string' ? find(document, from) : ABSENT;
  if (value === ABSENT) {
    throw new UnprocessablePatchError(
      `${op} operation does not apply: doc is missing from path: ${JSON.stringify(from)}: missing value`,
    );
  }
  return value;
}

function test(document: unknown, { path, value }: Operation): void {
  const actual = path === '' ? document : find(document, path);
  if (actual === ABSENT) throw new UnprocessablePatchError(`test operation does not apply: is missing path: ${path}`);
  // An absent value equals null.
  if (deepEqual(actual, value ?? null)) return;
  throw new PatchTestError(`testing value ${path} failed: test failed`);
}

/** Throws RequestEntityTooLargeError. */
export function checkOperationCount({ length }: readonly unknown[]): void {
  const max = api.jsonPatchOperationsMax;
  if (length <= max) return;
  throw new RequestEntityTooLargeError(`The allowed maximum operations in a JSON patch is ${max}, got ${length}`);
}

function decodeOperations(patch: unknown): Operation[] {
  if (!Array.isArray(patch)) {
    throw new BadRequestError(`json: cannot unmarshal ${goTypeOf(patch)} into Go value of type jsonpatch.Patch`);
  }
  checkOperationCount(patch);
  for (const operation of patch) {
    if (isJsonObject(operation)) continue;
    throw new BadRequestError(
      `json: cannot unmarshal ${goTypeOf(operation)} into Go value of type jsonpatch.Operation`,
    );
  }
  return patch as Operation[];
}

class JsonPatcher {
  readonly #document: PatchedDocument;
  #copied = 0;
  #copiedValues = 0;

  constructor(root: unknown) {
    this.#document = new PatchedDocument(root);
  }

  get result(): unknown {
    return this.#document.root;
  }

  apply(operation: Operation): void {
    const document = this.#document;
    if (typeof operation.path !== 'string') {
      throw new UnprocessablePatchError(`${operation.op} operation failed to decode path: missing value`);
    }
    switch (operation.op) {
      case 'add':
        return add(document, operation, operation.value ?? null);
      case 'remove':
        return remove(document, operation);
      case 'replace':
        return replace(document, { ...operation, value: operation.value ?? null });
      case 'move': {
        const value = source(document.root, operation);
        remove(document, { op: 'move', path: operation.from ?? '' });
        return add(document, operation, value);
      }
      case 'copy':
        return add(document, operation, this.#cloned(source(document.root, operation)));
      case 'test':
        return test(document.root, operation);
      default:
        throw new UnprocessablePatchError(`Unexpected kind: ${operation.op}`);
    }
  }

  /** Deep-copies the value, because this patch mutates its own containers. */
  #cloned(value: unknown): unknown {
    this.#copiedValues += sizeOf(value).values;
    const json = JSON.stringify(value);
    this.#copied += json.length;
    if (this.#copied <= api.jsonPatchCopiedCharactersMax && this.#copiedValues <= api.requestValuesMax)
      return cloneJson(value);
    throw new UnprocessablePatchError(`Unable to complete the copy, the accumulated size is ${this.#copied}`);
  }
}

/**
 * Returns a new object that shares unchanged subtrees. Throws BadRequestError if the body is not a list of operations,
 * RequestEntityTooLargeError for too many, and UnprocessablePatchError (422) if one does not apply.
 */
export function applyJsonPatch<T extends object>(object: T, patch: unknown): T {
  const patcher = new JsonPatcher(object);
  for (const operation of decodeOperations(patch)) patcher.apply(operation);
  return patcher.result as T;
}
