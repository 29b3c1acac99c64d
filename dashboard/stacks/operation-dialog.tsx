import { type ReactElement, type ReactNode, useEffect, useRef, useState } from 'react';
import { type Reporter, StackError } from '../../compose/deploy/stack-error.js';
import { ConfirmDialog } from '../actions/confirm-dialog.js';
import { Button } from '../ui/button.js';
import { Dialog } from '../ui/dialog.js';
import { ErrorNotice, Notice } from '../ui/states.js';
import { Status } from '../ui/status.js';
import { Text } from '../ui/text.js';
import { toast, toastError } from '../ui/toast.js';

interface OperationDialogProps {
  readonly label: string;
  /** Such as `stack shop`. */
  readonly subject: string;
  readonly done: string;
  readonly command: string;
  readonly danger?: boolean;
  readonly disabledReason?: string;
  readonly run: (reporter: Reporter) => Promise<void>;
  readonly onClose: () => void;
  readonly children: ReactNode;
}

const LINES_MAX = 12;

/** Asks, and then shows the progress. The operation continues if the dialog is closed. */
export function OperationDialog({ subject, done, run, ...props }: OperationDialogProps): ReactElement {
  const { label, onClose } = props;
  const [lines, setLines] = useState<readonly string[]>();
  const [warnings, setWarnings] = useState<readonly string[]>([]);
  const [result, setResult] = useState<{ readonly error?: Error }>();
  const isOpen = useRef(true);
  useEffect(() => () => void (isOpen.current = false), []);
  const failure = `Could not ${label.toLowerCase()} ${subject}`;
  const start = async (): Promise<void> => {
    const warned = new Set<string>();
    setLines([]);
    try {
      await run({
        progress: (line) => setLines((before = []) => [...before, line].slice(-LINES_MAX)),
        warn: (line) => setWarnings([...warned.add(line)].slice(-LINES_MAX)),
      });
      setResult({});
      toast(done);
      if (warned.size === 0) onClose();
    } catch (error) {
      setResult({ error: error as Error });
      if (!isOpen.current) toastError(failure, error);
    }
  };
  if (!lines) return <ConfirmDialog {...props} title={`${label} ${subject}?`} run={start} keepOpen />;
  const error = result?.error;
  return (
    <Dialog title={`${label} ${subject}`} onClose={onClose} footer={<Button onClick={onClose}>Close</Button>}>
      <div className="stack">
        {!result && <Status tone="progress">In progress. Keep this browser tab open.</Status>}
        {result && !error && <Status tone="ok">Done</Status>}
        {error && <ErrorNotice title={failure} error={error} />}
        {warnings.map((line) => (
          <Notice key={line} tone="warning">
            <Text>{line}</Text>
          </Notice>
        ))}
        <div role="log" className="secondary wrap">
          {[...lines, ...(error instanceof StackError ? error.details : [])].map((line, index) => (
            <div key={index}>
              <code>
                <Text>{line}</Text>
              </code>
            </div>
          ))}
        </div>
      </div>
    </Dialog>
  );
}
