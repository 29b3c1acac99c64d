import { Fragment, type ReactElement, type ReactNode } from 'react';
import { Text } from './text.js';

export type Fact = readonly [label: string, value: ReactNode];

/** Names and values. Facts without a value are left out, and strings are shown as `Text`. */
export function Facts({ items }: { items: readonly Fact[] }): ReactElement {
  return (
    <dl className="facts">
      {items
        .filter(([, value]) => Boolean(value) || value === 0)
        .map(([label, value], index) => (
          <Fragment key={index}>
            <dt>
              <Text>{label}</Text>
            </dt>
            <dd>{typeof value === 'string' ? <Text>{value}</Text> : value}</dd>
          </Fragment>
        ))}
    </dl>
  );
}

export function Labels({ labels }: { labels: Readonly<Record<string, string>> | undefined }): ReactElement {
  return (
    <ul className="labels">
      {Object.entries(labels ?? {}).map(([key, value]) => (
        <li key={key}>
          <span className="secondary">
            <Text>{key}</Text>
            {value && '='}
          </span>
          <Text>{value}</Text>
        </li>
      ))}
    </ul>
  );
}
