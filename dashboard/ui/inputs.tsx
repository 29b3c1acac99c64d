import type { ComponentProps, ReactElement, ReactNode } from 'react';
import { Icon } from './icon.js';
import { visibleText } from './text.js';

interface ControlProps<T> {
  /** The accessible name. Visible only with `showLabel`. */
  readonly label: string;
  readonly showLabel?: boolean;
  readonly value: T;
  readonly onChange: (value: T) => void;
}
type InputProps = ControlProps<string> & Omit<ComponentProps<'input'>, 'value' | 'onChange'>;
type ChoiceProps<T extends string> = ControlProps<T> & {
  readonly options: readonly (T | { readonly value: T; readonly label: string })[];
  readonly disabled?: boolean;
};

function Field({
  label,
  showLabel,
  children,
}: {
  label: string;
  showLabel?: boolean;
  children: ReactElement;
}): ReactElement {
  if (!showLabel) return children;
  return (
    <label className="field">
      <span className="field-label">{label}</span>
      {children}
    </label>
  );
}

export function TextInput({ label, showLabel, onChange, ...rest }: InputProps): ReactElement {
  return (
    <Field label={label} showLabel={showLabel}>
      <input
        className="input"
        aria-label={label}
        autoComplete="off"
        autoCapitalize="off"
        spellCheck={false}
        onChange={({ target }) => onChange(target.value)}
        {...rest}
      />
    </Field>
  );
}

/** The `/` key focuses the first one on the screen. */
export function SearchInput(props: InputProps): ReactElement {
  return (
    <span className="search">
      <Icon name="search" size={14} />
      <TextInput type="search" placeholder={props.label} {...props} showLabel={false} />
      {!props.value && (
        <kbd className="wide-only" aria-hidden="true">
          /
        </kbd>
      )}
    </span>
  );
}

function choicesOf<T extends string>(options: ChoiceProps<T>['options']): { value: T; label: string }[] {
  return options.map((option) => (typeof option === 'string' ? { value: option, label: option } : option));
}

export function Select<T extends string>({
  label,
  showLabel,
  value,
  onChange,
  options,
  disabled,
}: ChoiceProps<T>): ReactElement {
  return (
    <Field label={label} showLabel={showLabel}>
      <span className="select">
        <select
          className="input"
          aria-label={label}
          value={value}
          disabled={disabled}
          onChange={({ target }) => onChange(target.value as T)}
        >
          {choicesOf(options).map((choice) => (
            <option key={choice.value} value={choice.value}>
              {visibleText(choice.label)}
            </option>
          ))}
        </select>
        <Icon name="chevron-down" size={14} />
      </span>
    </Field>
  );
}

/** A choice among two to five short options. */
export function Segmented<T extends string>({
  label,
  value,
  onChange,
  options,
  disabled,
}: ChoiceProps<T>): ReactElement {
  return (
    <div className="segmented" role="group" aria-label={label}>
      {choicesOf(options).map((choice) => (
        <button
          key={choice.value}
          type="button"
          disabled={disabled}
          aria-pressed={choice.value === value}
          onClick={() => onChange(choice.value)}
        >
          {visibleText(choice.label)}
        </button>
      ))}
    </div>
  );
}

export function Checkbox({
  label,
  value,
  onChange,
  disabled,
}: {
  label: ReactNode;
  value: boolean;
  onChange: (value: boolean) => void;
  disabled?: boolean;
}): ReactElement {
  return (
    <label className="checkbox">
      <input type="checkbox" checked={value} disabled={disabled} onChange={({ target }) => onChange(target.checked)} />
      <span>{label}</span>
    </label>
  );
}
