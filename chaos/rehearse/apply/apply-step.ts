/** Builds the step of `rehearse apply`: what the manifests change, and what can be said of that without a run. Pure. */
import type { ResourceType } from '../../../client/resource-types.js';
import type { ApiObject } from '../../../client/session.js';
import { StatusError } from '../../../schemas/errors.js';
import { kindOfObject } from '../../../schemas/kind-registry.js';
import type { KindDefinition } from '../../../schemas/kinds/kind.js';
import { keyOfObject, type KubeObject } from '../../../schemas/meta/object.js';
import {
  idOf,
  isAdmissionType,
  type ObjectStep,
  OPTIONAL_TYPES,
  type Untried,
  type Warning,
  type Write,
} from '../../../simulator/rehearsal/model/cluster-copy.js';
import { type Doubt, doubt } from '../../../simulator/rehearsal/model/doubts.js';
import { templateOf } from '../../../simulator/rehearsal/model/templates.js';
import { COPIED_FIELDS } from '../copied-fields.js';
import { keysOf } from '../mark-references.js';
import { findInCopy, originalIdOf, type Source } from '../source.js';
import { findCustomChanges } from './custom-changes.js';
import { warnOfDroppedRoutes } from './dropped-routes.js';
import { findAmbiguousMerges } from './duplicate-keys.js';
import {
  doubtOfObject,
  isHarmless,
  type Judgement,
  judgeCreation,
  judgeCustomUpdate,
  judgeUpdate,
  listImages,
} from './field-rules.js';
import { type Applied, findConflicts, findReleaseDoubts } from './helm-upgrade.js';
import { findUserChanges, mergeManifest, normalize, validateMerged, validateSecret } from './merge-manifest.js';
import { type Change, examinePods, listApiWarnings, warnOfDefaultReplicas } from './pod-remarks.js';

export function applyStep(source: Source, manifests: readonly ApiObject[], title: string): ObjectStep {
  const builder = new StepBuilder(source, manifests);
  for (const manifest of manifests) builder.add(manifest);
  return builder.finish(title);
}

const isCopied = ({ type }: KindDefinition): boolean => type in COPIED_FIELDS;

class StepBuilder {
  readonly #changes: Change[] = [];
  readonly #writes: Record<string, Write> = {};
  readonly #keys: Record<string, readonly string[]> = {};
  readonly #problems: string[] = [];
  readonly #doubts: Doubt[] = [];
  readonly #untried: Untried[] = [];
  readonly #warnings: Warning[] = [];
  /** By the ID of the original. */
  readonly #applied = new Map<string, Applied>();

  constructor(
    private readonly source: Source,
    private readonly manifests: readonly ApiObject[],
  ) {
    for (const [id, original] of source.originals)
      if (original && id.startsWith('configmaps ')) this.#keys[`ConfigMap ${keyOfObject(original)}`] = keysOf(original);
  }

  add(given: ApiObject): void {
    if (!given.metadata.name) throw new Error(`a ${given.kind} has no metadata.name`);
    const definition = kindOfObject(given);
    const type = definition ?? this.source.types?.find(given.apiVersion, given.kind);
    const { namespace: named, ...metadata } = given.metadata;
    const namespace = type?.namespaced === false ? undefined : named || this.source.namespace;
    const manifest = { ...given, metadata: { ...metadata, ...(namespace && { namespace }) } } as KubeObject;
    const name = `${manifest.kind} ${keyOfObject(manifest)}`;
    const id = type ? originalIdOf(type, keyOfObject(manifest)) : `${manifest.apiVersion} ${name}`;
    if (this.#applied.has(id))
      this.#doubt('object', manifest, `the merge of several manifests of ${name} is not simulated`);
    const { originals, copy } = this.source;
    const live = originals.get(id) ?? (definition && findInCopy(copy, definition.type, keyOfObject(manifest)));
    this.#applied.set(id, { manifest, live });
    try {
      if (!type) this.#addUnserved(manifest);
      else if (!definition) this.#addCustom(type, manifest, id);
      else if (definition.type === 'secrets') this.#addSecret(definition, manifest);
      else this.#addBuiltIn(definition, manifest, id);
    } catch (error) {
      if (!(error instanceof StatusError)) throw error;
      this.#problems.push(`${name} is refused: ${error.message}`);
      const { apiVersion, kind, metadata } = manifest;
      this.#applied.set(id, { manifest: { apiVersion, kind, metadata }, live });
    }
  }

  finish(title: string): ObjectStep {
    const [objects, warnings] = [[] as KubeObject[], this.#warnings];
    for (const change of this.#changes) {
      const { definition, next } = change;
      const isSimulated = isCopied(definition) && !isAdmissionType(definition.type);
      const sanitized = isSimulated ? this.source.sanitizer.sanitize(definition, next) : undefined;
      const pods = examinePods(change, this.#changes, sanitized);
      if (sanitized) objects.push(sanitized);
      this.#problems.push(...pods.problems);
      this.#doubts.push(...pods.doubts);
      const texts = [
        ...listApiWarnings(change, this.source.copy.isTroupe),
        ...pods.warnings,
        ...warnOfDroppedRoutes(next, change.old),
      ];
      warnings.push(...texts.map((text) => ({ object: idOf(next), text })));
    }
    this.#doubts.push(...findReleaseDoubts([...this.#applied.values()], this.source));
    const remarks = { problems: this.#problems, doubts: this.#doubts, untried: this.#untried, warnings };
    return { action: 'apply', title, objects, writes: this.#writes, keys: this.#keys, ...remarks };
  }

  #addUnserved(manifest: KubeObject): void {
    const { apiVersion, kind } = manifest;
    const isDefined = this.manifests.some(
      (it) => it.kind === 'CustomResourceDefinition' && it['spec']?.names?.kind === kind,
    );
    if (!this.source.types) this.#doubtUncompared(manifest);
    else if (isDefined) this.#doubts.push(doubtOfObject(manifest, 'it is new'));
    else
      this.#problems.push(`${kind} ${keyOfObject(manifest)} is refused: the cluster has no ${kind} in ${apiVersion}`);
  }

  #addCustom(type: ResourceType, manifest: KubeObject, id: string): void {
    if (!this.source.originals.has(id)) return this.#doubtUncompared(manifest);
    const live = this.source.originals.get(id);
    if (!live)
      return this.#record(type, manifest, true, { untried: [], doubts: [doubtOfObject(manifest, 'it is new')] });
    const changes = findCustomChanges(manifest, live);
    const judgement = judgeCustomUpdate(manifest, changes);
    if (changes.changed.length + judgement.untried.length > 0) this.#record(type, manifest, false, judgement);
  }

  #addSecret(definition: KindDefinition, manifest: KubeObject): void {
    const key = keyOfObject(manifest);
    validateSecret(definition, manifest);
    this.#keys[`Secret ${key}`] = keysOf(manifest);
    this.#doubts.push(doubt('secret', key, `Secret ${key} is not compared, because a rehearsal reads no Secret`));
  }

  #addBuiltIn(definition: KindDefinition, manifest: KubeObject, id: string): void {
    const { copy, originals } = this.source;
    const original = originals.get(id);
    const copied = original ? undefined : findInCopy(copy, definition.type, keyOfObject(manifest));
    const isListed = !!copy.objects[definition.type] && !copy.unreadable.includes(definition.type);
    const isNew = !original && !copied && (originals.has(id) || isListed);
    // The copy's part of these lacks required fields.
    const isPartial = isAdmissionType(definition.type) || OPTIONAL_TYPES.includes(definition.type);
    const next = mergeManifest(definition, manifest, original ?? (isPartial ? undefined : copied));
    const old = original && normalize(definition, original, manifest);
    if (old && definition.type === 'services') definition.prepareForUpdate!(next, old);
    const fields = old && findUserChanges(old, next);
    if (fields?.length === 0) return;
    if (definition.kind !== 'CustomResourceDefinition') validateMerged(definition, next, old);
    if (definition.type === 'configmaps') this.#keys[`ConfigMap ${keyOfObject(next)}`] = keysOf(next);
    const judgement = fields
      ? judgeUpdate(next, old, fields)
      : isNew
        ? judgeCreation(next)
        : this.#judgeUncompared(next, manifest);
    if (definition.type === 'services' && !isListed && !fields?.every((field) => isHarmless(next, field)))
      this.#doubts.push(
        doubt('unreadable', 'services', 'the copy has no Services, so their endpoints are not simulated'),
      );
    this.#record(definition, next, isNew, judgement);
    const change = { definition, next, old, fields };
    this.#changes.push(change);
    this.#doubts.push(...findConflicts(change, manifest), ...findAmbiguousMerges(change));
    this.#warnings.push(...warnOfDefaultReplicas(change, manifest).map((text) => ({ object: idOf(next), text })));
  }

  /** A run still shows what a workload or a budget does. */
  #judgeUncompared(next: KubeObject, manifest: KubeObject): Judgement {
    const name = `${next.kind} ${keyOfObject(next)}`;
    if (manifest.metadata.resourceVersion)
      this.#doubt('uncompared', next, `the check of the resourceVersion of ${name} is not simulated`);
    if (next.kind === 'PodDisruptionBudget') return { untried: [], doubts: [] };
    if (templateOf(next) && next.kind !== 'CronJob')
      return {
        untried: ['all settings (they cannot be compared)', ...listImages(next)],
        doubts: [],
      };
    this.#doubtUncompared(next);
    return { untried: [], doubts: [] };
  }

  #record({ group, plural }: ResourceType, object: KubeObject, isNew: boolean, { untried, doubts }: Judgement): void {
    const { namespace, labels } = object.metadata;
    this.#writes[idOf(object)] = { operation: isNew ? 'CREATE' : 'UPDATE', group, resource: plural, namespace, labels };
    this.#doubts.push(...doubts);
    if (untried.length > 0) this.#untried.push({ object: idOf(object), fields: untried });
  }

  #doubtUncompared(object: KubeObject): void {
    this.#doubt(
      'uncompared',
      object,
      `the live ${object.kind} ${keyOfObject(object)} was not read, so its changes are not known`,
    );
  }

  #doubt(kind: 'object' | 'uncompared', object: KubeObject, text: string): void {
    this.#doubts.push(doubt(kind, idOf(object), text));
  }
}
