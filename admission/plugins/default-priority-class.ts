/** Part of the Priority plugin: at most one PriorityClass may be the global default. */
import { ForbiddenError } from '../../schemas/errors.js';
import { priorityClass } from '../../schemas/kinds/core/priority-class.js';
import type { PriorityClass } from '../../schemas/meta/object.js';
import type { ObjectLookup } from '../../runtime/writes/object-lookup.js';
import type { AdmissionPlugin } from '../../runtime/writes/admission-plugin.js';
import { defaultClass } from './priority.js';

const { type, group, plural } = priorityClass;

export const defaultPriorityClass = (known: ObjectLookup): AdmissionPlugin => ({
  name: 'DefaultPriorityClass',
  handles: ({ definition, operation, subresource }) =>
    definition.type === type && subresource === '' && (operation === 'CREATE' || operation === 'UPDATE'),
  ignoresUpdate: ({ mayChange }) => !mayChange('globalDefault'),
  async check({ object }) {
    const { metadata, globalDefault } = object as PriorityClass;
    if (!globalDefault) return;
    const other = defaultClass(await known.all<PriorityClass>(type))?.metadata.name;
    if (other === undefined || other === metadata.name) return;
    const reason = `PriorityClass ${other} is already marked as default. Only one default can exist`;
    throw new ForbiddenError({ group, resource: plural, name: metadata.name }, reason);
  },
});
