/** Parses the NodeAffinity plugin's `addedAffinity`, which applies to every pod of a profile in addition to its own. */
import type { NodeExpression, NodeTerm } from '../../../schemas/messages/auction.js';
import type { SchedulerProfile } from '../../../schemas/messages/scheduler-profile.js';
import type { FieldError } from '../../../schemas/errors.js';
import { checkNodeAffinity } from '../../../schemas/kinds/pod/pod-scheduling.js';
import { Path } from '../../../schemas/kinds/pod/pod-path.js';
import { child, type Fields, type FieldReader } from '../../../schemas/encoding/yaml/field-reader.js';

const REQUIRED = 'requiredDuringSchedulingIgnoredDuringExecution';
const PREFERRED = 'preferredDuringSchedulingIgnoredDuringExecution';

export function readAddedAffinity(reader: FieldReader, args: Fields, path: string): Partial<SchedulerProfile> {
  const at = child(path, 'addedAffinity');
  const fields = reader.fields(args['addedAffinity'], at, [REQUIRED, PREFERRED]);
  const { nodeSelectorTerms } = reader.fields(fields[REQUIRED], child(at, REQUIRED), ['nodeSelectorTerms']);
  const termsAt = child(child(at, REQUIRED), 'nodeSelectorTerms');
  const requiredTerms = reader
    .list(nodeSelectorTerms, termsAt)
    .map((term, i) => readTerm(reader, term, `${termsAt}[${i}]`));
  const preferredTerms = readPreferred(reader, fields[PREFERRED], child(at, PREFERRED));
  const errors: FieldError[] = [];
  checkNodeAffinity(errors, Path.of(at), {
    ...(fields[REQUIRED] ? { [REQUIRED]: { nodeSelectorTerms: requiredTerms } } : {}),
    [PREFERRED]: preferredTerms.map(({ weight, term }) => ({ weight, preference: term })),
  });
  reader.reject(...errors);
  if (requiredTerms.length + preferredTerms.length === 0) return {};
  return {
    addedAffinity: {
      ...(requiredTerms.length > 0 ? { requiredTerms } : {}),
      ...(preferredTerms.length > 0 ? { preferredTerms } : {}),
    },
  };
}

function readPreferred(reader: FieldReader, value: unknown, path: string): { weight: number; term: NodeTerm }[] {
  return reader.list(value, path).map((entry, i) => {
    const at = `${path}[${i}]`;
    const fields = reader.fields(entry, at, ['weight', 'preference']);
    return {
      weight: reader.wholeNumber(fields['weight'], child(at, 'weight')),
      term: readTerm(reader, fields['preference'], child(at, 'preference')),
    };
  });
}

function readTerm(reader: FieldReader, value: unknown, path: string): NodeTerm {
  const fields = reader.fields(value, path, ['matchExpressions', 'matchFields']);
  const expressions = (name: string): NodeExpression[] =>
    reader
      .list(fields[name], child(path, name))
      .map((entry, i) => readExpression(reader, entry, `${child(path, name)}[${i}]`));
  return { matchExpressions: expressions('matchExpressions'), matchFields: expressions('matchFields') };
}

function readExpression(reader: FieldReader, value: unknown, path: string): NodeExpression {
  const fields = reader.fields(value, path, ['key', 'operator', 'values']);
  return {
    key: reader.text(fields['key'], child(path, 'key')),
    operator: reader.text(fields['operator'], child(path, 'operator')),
    values: reader.texts(fields['values'], child(path, 'values')),
  };
}
