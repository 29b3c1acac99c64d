import { type ReactElement, useMemo } from 'react';
import { stringify } from 'yaml';
import type { PodTemplateSpec } from '../../../schemas/meta/object.js';
import { Diff } from '../../ui/diff.js';

/** Revisions and workloads order their fields differently, and only some have a null timestamp. */
const toYaml = (template: PodTemplateSpec): string =>
  stringify(template, (_, value: unknown) => value ?? undefined, {
    sortMapEntries: true,
    lineWidth: 0,
    aliasDuplicateObjects: false,
  });

/** The differences between two pod templates. */
export function TemplateDiff({ from, to }: { from: PodTemplateSpec; to: PodTemplateSpec }): ReactElement {
  const [before, after] = useMemo(() => [toYaml(from), toYaml(to)], [from, to]);
  if (before === after) return <p className="muted">The pod templates are the same.</p>;
  return <Diff before={before} after={after} label="Changes to the pod template" />;
}
