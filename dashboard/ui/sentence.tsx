import { Fragment, type ReactElement } from 'react';
import { visibleText } from './text.js';

/** Sets the words between backticks as code. Only for Troupe's own advice, in which users' text has no backtick. */
export function Sentence({ text }: { text: string }): ReactElement {
  const parts = visibleText(text).split('`');
  return (
    <>
      {parts.map((part, index) => (
        <Fragment key={index}>{index % 2 === 1 ? <code>{part}</code> : part}</Fragment>
      ))}
    </>
  );
}
