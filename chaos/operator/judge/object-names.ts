/** Gives objects and writes names that are the same in every run. Pure. */
import { keyOf, type KubeObject } from '../../../schemas/meta/object.js';
import type { Write } from '../run/write-recorder.js';
import { withoutGenerated } from './object-fields.js';

function plainNameOf({ metadata: { name, generateName } }: KubeObject): string {
  // A StatefulSet's pods have a generateName, but a fixed name.
  const isGenerated = generateName && name.length === generateName.length + 5;
  return withoutGenerated(isGenerated ? `${generateName}*` : name);
}

const idOf = (object: KubeObject, name: string): string => `${object.kind} ${keyOf(object.metadata.namespace, name)}`;
const stemOf = (name: string): string => name.replace(/-[^-]*$/, '-*');

export class ObjectNames {
  readonly #fixed: ReadonlySet<string>;
  /** The names that end in a random part of the operator's own making. */
  readonly #stems = new Set<string>();

  /** `runs` are the objects that each run without faults has had. */
  constructor(runs: readonly (readonly KubeObject[])[]) {
    const ids = runs.map((objects) => new Set(objects.map((it) => idOf(it, plainNameOf(it)))));
    this.#fixed = new Set([...ids[0]!].filter((id) => ids.every((other) => other.has(id))));
    for (const id of ids.flatMap((all) => [...all]))
      if (ids.filter((other) => other.has(id)).length === 1) this.#stems.add(stemOf(id));
  }

  /** Such as `shop-*`. Several objects can have the same. */
  nameOf(object: KubeObject): string {
    const name = plainNameOf(object);
    const isRandom = !this.#fixed.has(idOf(object, name)) && this.#stems.has(stemOf(idOf(object, name)));
    return isRandom ? stemOf(name) : name;
  }

  /** Such as `ConfigMap default/shop-*`. */
  idOf(object: KubeObject): string {
    return idOf(object, this.nameOf(object));
  }

  /** Such as `2:update:statefulsets/default/shop/status`, for any such write in step 2. A shell need not quote it. */
  placeOf({ step, verb, type, subresource, object }: Write): string {
    const name = this.nameOf(object).replaceAll(/\*|<\w+>/g, '_');
    return `${step}:${verb}:${[type.split('.')[0], object.metadata.namespace, name, subresource].filter(Boolean).join('/')}`;
  }
}
