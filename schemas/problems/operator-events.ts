/** The Events with which an SDK operator reports on an object. A failure's `count` is above 1 once it has lasted. */
export const operatorReasons = {
  reconcile: 'ReconcileFailed',
  finalize: 'FinalizeFailed',
  recovered: 'ReconcileRecovered',
} as const;
