/** v1 PodTemplate: a standalone pod template. */
import type { IPodTemplate } from '../../api/core-v1.js';
import type { FieldError } from '../../errors.js';
import { formatLabels } from '../../meta/label-selector.js';
import { validateObjectMeta } from '../../meta/metadata-validation.js';
import { dns1123Subdomain } from '../../meta/names.js';
import { column, defineKind, NAME_COLUMN } from '../define-kind.js';
import type { InputObject } from '../input.js';
import { defaultPodTemplate } from './pod-defaults.js';
import { Path } from './pod-path.js';
import { checkPodTemplate } from './pod-validation.js';
import { containerCells, templateWarnings } from './workload-template.js';

const RULES = { namespaced: true, nameRule: dns1123Subdomain };
const TEMPLATE = Path.of('template');

function validate({ metadata, template }: InputObject<IPodTemplate>): FieldError[] {
  const errors = validateObjectMeta(metadata, RULES);
  checkPodTemplate(errors, TEMPLATE, template ?? {});
  return errors;
}

export const podTemplate = defineKind<InputObject<IPodTemplate>>({
  group: '',
  version: 'v1',
  kind: 'PodTemplate',
  plural: 'podtemplates',
  schema: 'io.k8s.api.core.v1.PodTemplate',
  hasGeneration: true,
  applyDefaults(object) {
    object.template ??= {};
    defaultPodTemplate(object.template);
  },
  validate,
  warningsOf: (object, previous) => templateWarnings(TEMPLATE, object.template, object, previous),
  columns: [
    NAME_COLUMN,
    column('Containers', 'Names of the containers in the template.'),
    column('Images', 'Images of the containers in the template.'),
    column('Pod Labels', 'The labels of the template.'),
  ],
  cells: ({ metadata, template }) => [
    metadata.name,
    ...containerCells(template),
    formatLabels(template?.metadata?.labels),
  ],
});
