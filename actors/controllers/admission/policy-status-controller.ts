/** Type-checks the expressions of each ValidatingAdmissionPolicy and reports the warnings in its status. */
import type {
  IValidatingAdmissionPolicySpec,
  IValidatingAdmissionPolicyStatus,
} from '../../../schemas/api/admissionregistration-v1.js';
import { validatingAdmissionPolicy } from '../../../schemas/kinds/admission/validating-admission-policy.js';
import type { KubeObject, ObjectKey } from '../../../schemas/meta/object.js';
import type { KindCatalog } from '../../../runtime/kinds/kind-catalog.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import { type Controller, type ControllerContext, done, type Outcome } from '../../../runtime/reconcile/controller.js';
import type { View, ViewSpec } from '../../../runtime/views/view.js';

type Policy = KubeObject & {
  readonly spec: IValidatingAdmissionPolicySpec;
  readonly status?: IValidatingAdmissionPolicyStatus;
};

const { type: TYPE } = validatingAdmissionPolicy;

const policiesView: ViewSpec<Policy> = { type: TYPE, project: (object) => object as Policy };

const isChecked = ({ metadata, status }: Policy): boolean =>
  status?.observedGeneration === metadata.generation && status?.typeChecking !== undefined;

export class PolicyStatusController implements Controller {
  readonly name = 'validatingadmissionpolicy-status-controller';
  readonly concurrency = 1;
  #policies!: View<Policy>;

  constructor(private readonly kinds: KindCatalog) {}

  async start(context: ControllerContext): Promise<void> {
    this.#policies = await context.views.of(policiesView);
    context.watch(this.#policies, (_, key) => [key]);
  }

  async reconcile(key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    const policy = this.#policies.get(key);
    if (!policy || isChecked(policy)) return done;
    const { typeWarnings } = await import('./type-warnings.js');
    await client.updateStatus<Policy>(TYPE, key, policy.metadata.uid, (current) => {
      if (isChecked(current)) return undefined;
      const expressionWarnings = typeWarnings(current.spec, this.kinds);
      const typeChecking = expressionWarnings.length > 0 ? { expressionWarnings } : {};
      return { ...current.status, observedGeneration: current.metadata.generation, typeChecking };
    });
    return done;
  }
}
