import { type ReactElement, useState } from 'react';
import { IconButton } from './button.js';
import { visibleText } from './text.js';
import { toastError } from './toast.js';

export function CopyButton({ text, label = 'Copy' }: { text: string; label?: string }): ReactElement {
  const [copied, setCopied] = useState(false);
  const copy = (): void => {
    navigator.clipboard.writeText(text).then(
      () => setCopied(true),
      (error: unknown) => toastError('Could not copy', error),
    );
  };
  return (
    <IconButton
      size="small"
      icon={copied ? 'check' : 'copy'}
      label={copied ? 'Copied' : label}
      onClick={copy}
      onBlur={() => setCopied(false)}
    />
  );
}

/** A command to copy. Build it with `kubectl()` or `shellWord()` if it contains names from the cluster. */
export function CommandLine({ command }: { command: string }): ReactElement {
  const shown = visibleText(command);
  return (
    <div className="command">
      <code>{shown}</code>
      <CopyButton text={shown} label="Copy command" />
    </div>
  );
}

export function CodeBlock({ children }: { children: string }): ReactElement {
  return <pre className="code-block">{visibleText(children)}</pre>;
}
