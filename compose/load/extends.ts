/** Resolves `extends`, within a file and across files. */
import { posix } from 'node:path';
import { interpolateTree, readDocuments, type Scope, sourceOf } from './documents.js';
import { extendsReference, service } from './model/service.js';
import { mergeWith, readWith } from './model/shape.js';
import {
  childOf,
  type Entries,
  entriesOf,
  quote,
  reject,
  textOf,
  type Tree,
  withEntries,
  withoutTags,
} from './text/tree.js';

/** Real chains have two or three links. */
const CHAIN_MAX = 100;

/** The services of one file, each of which is read when it is first needed. */
export class ServiceFile {
  readonly #resolved = new Map<string, Tree>();

  /**
   * `written` are the file's interpolated services, and `included` those that its `include` added. `others` caches the
   * files that `extends` names, by path.
   */
  constructor(
    private readonly scope: Scope,
    private readonly written: Entries,
    private readonly included: Entries = new Map(),
    private readonly others = new Map<string, ServiceFile>(),
  ) {}

  /** Returns the service in long syntax, merged over the one that it extends. `chain` has the services that wait for it. */
  async resolve(name: string, chain: readonly Tree[] = []): Promise<Tree> {
    const resolved = this.#resolved.get(name) ?? (await this.#extend(name, chain));
    this.#resolved.set(name, resolved);
    return resolved;
  }

  async #extend(name: string, chain: readonly Tree[]): Promise<Tree> {
    const source = sourceOf(this.scope);
    const written = this.written.get(name);
    if (!written) return this.included.get(name)!;
    const reference = childOf(written, 'extends');
    const own = readWith(service, reference ? withEntries(written, [['extends', undefined]]) : written, source);
    const merged =
      reference && reference.tag !== 'reset' ? await this.#mergeOverBase(own, reference, [...chain, written]) : own;
    return mergeWith(service, this.included.get(name), merged);
  }

  async #mergeOverBase(own: Tree, reference: Tree, chain: readonly Tree[]): Promise<Tree> {
    const source = sourceOf(this.scope);
    const target = extendsReference.finish(readWith(extendsReference, reference, source), source);
    const [name, path] = [textOf(childOf(target, 'service')), childOf(target, 'file')];
    const file = path ? await this.#open(path) : this;
    const written = file.written.get(name);
    if (!written && !file.included.has(name))
      reject(reference, `the service ${quote(name)} is not defined in ${path ? textOf(path) : 'this file'}`);
    if (written && chain.includes(written))
      reject(
        reference,
        `circular reference: ${[...chain, written].map(({ at }) => at.key.replace('services.', '')).join(' → ')}`,
      );
    if (chain.length > CHAIN_MAX) reject(reference, `more than ${CHAIN_MAX} services extend each other`);
    const base = withoutTags(await file.resolve(name, chain), source.budget);
    return { ...mergeWith(service, base, { ...own, tag: undefined }), at: own.at, tag: own.tag };
  }

  /** Another file's paths start in its own directory, but its variables are those of the project. */
  async #open(path: Tree): Promise<ServiceFile> {
    const file = textOf(path);
    if (!this.others.has(file)) {
      const scope = { ...this.scope, directory: posix.dirname(file) };
      const documents = await readDocuments([file], scope.session, path.at);
      const services = documents.flatMap((document) => [
        ...entriesOf(childOf(interpolateTree(document, scope), 'services')),
      ]);
      this.others.set(file, new ServiceFile(scope, new Map(services), new Map(), this.others));
    }
    return this.others.get(file)!;
  }
}
