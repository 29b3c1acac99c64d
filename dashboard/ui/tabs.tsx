import { type ReactElement, type ReactNode, useId } from 'react';
import { moveFocus } from './roving-focus.js';
import { Badge } from './status.js';

interface TabsProps<T extends string> {
  readonly label: string;
  readonly tabs: readonly { readonly id: T; readonly label: ReactNode; readonly count?: number }[];
  readonly value: T;
  readonly onChange: (id: T) => void;
  readonly actions?: ReactNode;
  /** Takes the remaining height of a flex column, and scrolls inside. */
  readonly fill?: boolean;
  /** The content of the selected tab. */
  readonly children?: ReactNode;
}

export function Tabs<T extends string>({
  label,
  tabs,
  value,
  onChange,
  actions,
  fill,
  children,
}: TabsProps<T>): ReactElement {
  const id = useId();
  return (
    <div className={fill ? 'tabs tabs-fill' : 'tabs'}>
      <div className="tab-bar">
        <div
          className="tab-list"
          role="tablist"
          aria-label={label}
          onKeyDown={(event) => moveFocus(event, '[role=tab]', 'x')?.click()}
        >
          {tabs.map((tab) => (
            <button
              key={tab.id}
              id={`${id}-${tab.id}`}
              type="button"
              className="tab"
              role="tab"
              aria-selected={tab.id === value}
              aria-controls={id}
              tabIndex={tab.id === value ? 0 : -1}
              onClick={() => onChange(tab.id)}
            >
              {tab.label}
              {tab.count !== undefined && <Badge>{tab.count.toLocaleString('en')}</Badge>}
            </button>
          ))}
        </div>
        {actions}
      </div>
      <div id={id} className="tab-panel" role="tabpanel" aria-labelledby={`${id}-${value}`} tabIndex={0}>
        {children}
      </div>
    </div>
  );
}
