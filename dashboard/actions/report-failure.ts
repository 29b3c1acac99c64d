import { toast, toastError } from '../ui/toast.js';
import { PartlyDoneError } from './change-each.js';

/** Reports how an action ended that has no open dialog. */
export function reportFailure(error: unknown): void {
  if (error instanceof PartlyDoneError) toast('Not everything was done', 'warning', error.message);
  else toastError('The request failed', error);
}
