import type { ReactElement } from 'react';
import { yamlText } from '../../schemas/openapi/yaml-text.js';
import { Diff } from '../ui/diff.js';
import { Notice } from '../ui/states.js';
import { plural, Text } from '../ui/text.js';
import type { Choices, Conflict } from '../../schemas/patch/three-way-merge.js';
import type { Plan } from './plan.js';

interface ReviewProps {
  readonly plan: Plan;
  readonly choices: Choices;
  readonly onChoose: (choices: Choices) => void;
}

const SIDES = [
  ['mine', 'Keep mine'],
  ['theirs', 'Keep theirs'],
] as const;

/** The result of the dry run, and a choice for each conflict. */
export function Review({ plan, choices, onChoose }: ReviewProps): ReactElement {
  const { before, after, warnings, conflicts, isMerged, isRenewed } = plan;
  return (
    <>
      {isRenewed && <Notice tone="warning" title="Not saved: the object changed again. Check the new result." />}
      {conflicts.length > 0 && (
        <Notice tone="warning" title={`Somebody else also changed ${plural(conflicts.length, 'field')}`}>
          Choose which value to keep. Their other changes are kept.
        </Notice>
      )}
      {conflicts.length === 0 && isMerged && (
        <Notice>
          The object changed while you were editing. Those changes are kept, and do not conflict with yours.
        </Notice>
      )}
      {conflicts.map((conflict) => (
        <ConflictChoice key={conflict.id} conflict={conflict} choices={choices} onChoose={onChoose} />
      ))}
      {warnings.map((warning, index) => (
        <Notice key={index} tone="warning">
          <Text>{warning}</Text>
        </Notice>
      ))}
      {before === after ? (
        <Notice title="Nothing would change">The server would store the object as it is now.</Notice>
      ) : (
        <>
          <p className="muted">The dry run succeeded. This is what the server would store, including its defaults.</p>
          <Diff before={before} after={after} />
        </>
      )}
    </>
  );
}

function textOfValue(value: unknown): string {
  if (value === undefined) return '(removed)';
  return typeof value === 'string' && value.includes('\n') ? value : yamlText(value).trimEnd();
}

function ConflictChoice({
  conflict,
  choices,
  onChoose,
}: Omit<ReviewProps, 'plan'> & { conflict: Conflict }): ReactElement {
  return (
    <fieldset className="conflict">
      <legend className="mono wrap">
        <Text>{conflict.path}</Text>
      </legend>
      {SIDES.map(([side, label]) => (
        <label key={side}>
          <input
            type="radio"
            name={conflict.path}
            checked={choices[conflict.id] === side}
            onChange={() => onChoose({ ...choices, [conflict.id]: side })}
          />
          <strong>{label}</strong>
          <code>
            <Text>{textOfValue(conflict[side])}</Text>
          </code>
        </label>
      ))}
    </fieldset>
  );
}
