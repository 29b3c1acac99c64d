/** Divides a gateway's seats among the priority levels, as Kubernetes does. */
import type { LevelSpec, Queuing } from '../../schemas/kinds/flow-control/level-spec.js';

export interface PriorityLevel {
  readonly metadata: { readonly name: string };
  readonly spec?: LevelSpec;
}

export interface LevelLimits {
  readonly name: string;
  /** The level's own seats. Other levels may borrow some while they are idle. */
  readonly nominal: number;
  /** The number of its own seats that are never lent. */
  readonly least: number;
  /** The limit including borrowed seats. */
  readonly most: number;
  /** The maximum number of seats for one request. */
  readonly widest: number;
  /** Undefined if the level rejects requests instead of queuing them. */
  readonly queuing: Queuing | undefined;
}

const SHARES_DEFAULT = 30;
/** As in kube-apiserver, a list takes at most this many seats, and at most this percentage of its level's seats. */
const WIDEST = 10;
const WIDEST_PERCENT = 15;

const percentOf = (percent: number, seats: number) => Math.round((seats * percent) / 100);

/** Computes the limits of all levels except exempt ones, which have none. */
export function seatLimits(levels: readonly PriorityLevel[], seatsMax: number): readonly LevelLimits[] {
  const sharesOf = ({ spec }: PriorityLevel) =>
    spec?.type === 'Exempt'
      ? (spec.exempt?.nominalConcurrencyShares ?? 0)
      : (spec?.limited?.nominalConcurrencyShares ?? SHARES_DEFAULT);
  const allShares = levels.reduce((sum, level) => sum + sharesOf(level), 0) || 1;
  return levels.flatMap((level) => {
    const limited = level.spec?.limited;
    if (!limited) return [];
    const nominal = Math.ceil((seatsMax * sharesOf(level)) / allShares);
    const borrowed = limited.borrowingLimitPercent;
    const queuing = queuingOf(limited.limitResponse?.queuing);
    return {
      name: level.metadata.name,
      nominal,
      least: nominal - percentOf(limited.lendablePercent ?? 0, nominal),
      most: nominal + (borrowed === undefined ? seatsMax : percentOf(borrowed, nominal)),
      widest: widestOf(nominal, queuing?.handSize ?? 1),
      queuing,
    };
  });
}

const widestOf = (nominal: number, handSize: number) =>
  Math.max(1, Math.min(WIDEST, Math.ceil((nominal * WIDEST_PERCENT) / 100), Math.floor(nominal / handSize)));

const queuingOf = (queuing: Partial<Queuing> | undefined): Queuing | undefined =>
  queuing && {
    queues: queuing.queues ?? 64,
    handSize: queuing.handSize ?? 8,
    queueLengthLimit: queuing.queueLengthLimit ?? 50,
  };
