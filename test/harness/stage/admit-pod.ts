/** Applies the admission plugins' defaults to a new pod in place, to test their rules together. */
import { addDefaultTolerations } from '../../../admission/plugins/default-toleration-seconds.js';
import { setPriority } from '../../../admission/plugins/priority.js';
import { applyServiceAccount } from '../../../admission/plugins/service-account.js';
import { admitRuntimeClass } from '../../../schemas/kinds/core/runtime-class-admission.js';
import type { RuntimeClass } from '../../../schemas/kinds/core/runtime-class.js';
import type { Pod, PriorityClass, ServiceAccount } from '../../../schemas/meta/object.js';

interface Facts {
  readonly priorityClasses: readonly PriorityClass[];
  readonly serviceAccount?: ServiceAccount;
  readonly runtimeClass?: RuntimeClass;
  readonly suffix: string;
}

export function admitPod(pod: Pod, { serviceAccount, priorityClasses, runtimeClass, suffix }: Facts): void {
  pod.spec = { ...pod.spec };
  applyServiceAccount(pod, serviceAccount, suffix);
  setPriority(pod, priorityClasses);
  addDefaultTolerations(pod);
  admitRuntimeClass(pod, runtimeClass);
}
