/**
 * Accepts the names of CustomResourceDefinitions on a first-come basis, and marks a definition Established once its
 * type is served.
 */
import { caBundleOf, findCaBundleError } from '../../../schemas/custom/ca-bundle.js';
import type { CustomResourceDefinition } from '../../../schemas/custom/definition.js';
import { conditionOf, setCondition } from '../../../schemas/meta/conditions.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import type { Condition, KubeObject, ObjectKey } from '../../../schemas/meta/object.js';
import { formatTime } from '../../../schemas/meta/time.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import { type Controller, type ControllerContext, done, type Outcome } from '../../../runtime/reconcile/controller.js';
import type { View } from '../../../runtime/views/view.js';
import { areNamesAccepted, checkNameConflicts } from './custom-names.js';
import { definitionsView } from './definition-view.js';
import { unlessGone } from '../write-errors.js';

export class CustomNamesController implements Controller {
  readonly name = 'customresourcedefinition-names-controller';
  /** Concurrent runs could accept the same name twice. */
  readonly concurrency = 1;
  #context!: ControllerContext;
  #definitions!: View<CustomResourceDefinition>;

  async start(context: ControllerContext): Promise<void> {
    this.#context = context;
    this.#definitions = await context.views.of(definitionsView);
    context.watch(this.#definitions, (_, key) => [key]);
    this.#definitions.onChange(({ before, after }) => {
      // Other definitions may be waiting for the released names.
      if (before && !deepEqual(before.status?.acceptedNames, after?.status?.acceptedNames)) this.#nameWaiting(before);
    });
  }

  #nameWaiting({ spec, metadata }: CustomResourceDefinition): void {
    for (const other of this.#definitions.by('group', spec.group))
      if (other.metadata.name !== metadata.name && !areNamesAccepted(other)) this.#context.enqueue(other.metadata.name);
  }

  async reconcile(key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    const definition = this.#definitions.get(key);
    if (!definition) return done;
    const conditions = definition.status?.conditions as readonly Condition[] | undefined;
    const isEstablished = conditionOf(conditions, 'Established')?.status === 'True';
    if (areNamesAccepted(definition) && isEstablished) return done;
    const others = [...this.#definitions.by('group', definition.spec.group)].filter((other) => other !== definition);
    const { acceptedNames, condition } = checkNameConflicts(
      definition,
      others.flatMap(({ status }) => (status?.acceptedNames ? [status.acceptedNames] : [])),
    );
    const isAccepted = condition.status === 'True';
    // Clients write as soon as they see Established, so first verify that the type's actors respond.
    if (isAccepted && !isEstablished) await client.read(key, definition.spec.scope === 'Cluster' ? '-' : '-/-');
    const established = isAccepted ? establishedCondition(definition) : NOT_ACCEPTED;
    const now = formatTime(this.#context.clock.now());
    const named = setCondition(conditions, condition, now);
    const status = {
      ...definition.status,
      conditions: isEstablished ? named : setCondition(named, established, now),
      acceptedNames,
    };
    if (deepEqual(status, definition.status)) return done;
    await this.#write({ ...definition, status } as KubeObject, client);
    return done;
  }

  /** Waits for the view to catch up, because the next definition is checked against the names accepted here. */
  async #write(definition: KubeObject, client: ResourceClient): Promise<void> {
    const { uid, resourceVersion } = definition.metadata;
    const options = { target: 'status', preconditions: { uid, resourceVersion } } as const;
    await unlessGone(client.replace(definitionsView.type, definition, options));
    await this.#definitions.fresh();
  }
}

const ESTABLISHED: Condition = {
  type: 'Established',
  status: 'True',
  reason: 'InitialNamesAccepted',
  message: 'the initial names have been accepted',
};
const INVALID_CA_BUNDLE: Condition = {
  type: 'Established',
  status: 'False',
  reason: 'InvalidCABundle',
  message: 'The conversion webhook CABundle is invalid',
};
const establishedCondition = (definition: CustomResourceDefinition): Condition =>
  findCaBundleError(caBundleOf(definition)) === undefined ? ESTABLISHED : INVALID_CA_BUNDLE;
const NOT_ACCEPTED: Condition = {
  type: 'Established',
  status: 'False',
  reason: 'NotAccepted',
  message: 'not all names are accepted',
};
