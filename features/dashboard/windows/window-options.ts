/** Parses the parameters of `/troupe/v1/window`. Pure. */
import { BadRequestError } from '../../../schemas/errors.js';
import type { KindDefinition } from '../../../schemas/kinds/kind.js';
import { WINDOW_ROWS_MAX } from '../../../schemas/windows/window.js';
import type { Query } from '../../../gateway/query.js';
import { Selection } from '../../../gateway/selection.js';
import { requestedNamespaces } from './list-scope.js';
import type { ViewQuery } from './row-view.js';
import { sortValueFor } from './sort-value.js';

export interface WindowOptions {
  readonly view: Omit<ViewQuery, 'namespaces'>;
  readonly offset: number;
  readonly limit: number;
  readonly isDescending: boolean;
}

const PARAMETERS =
  'group version resource namespace namespaces labelSelector fieldSelector search status uids sortBy order offset limit';
/** kubectl adds `timeout`, which is its own limit. */
const COMMON_PARAMETERS = ['watch', 'timeout'];
const REPEATABLE = ['status', 'label'];
/** These are limited by the number of their items. */
const LISTS = ['namespaces', 'uids'];
/** Each word and each status is compared with every row. */
const TERMS_MAX = 16;
const TEXT_LENGTH_MAX = 4_096;

/** Throws BadRequestError for a parameter that would be ignored. */
export function checkParameters(query: Query, own: readonly string[]): void {
  for (const name of query.names()) {
    const values = query.all(name);
    const countMax = REPEATABLE.includes(name) ? TERMS_MAX : 1;
    if (!own.includes(name) && !COMMON_PARAMETERS.includes(name))
      throw new BadRequestError(`unknown parameter ${JSON.stringify(name)}: use ${[...own, 'watch'].join(', ')}`);
    if (values.length > countMax)
      throw new BadRequestError(`${name} can be given at most ${countMax === 1 ? 'once' : `${countMax} times`}`);
    if (!LISTS.includes(name) && values.some(({ length }) => length > TEXT_LENGTH_MAX))
      throw new BadRequestError(`${name} must be at most ${TEXT_LENGTH_MAX} characters`);
  }
}

function requestedUids(query: Query): readonly string[] | undefined {
  if (query.get('uids') === '') return undefined;
  const uids = query.get('uids').split(',');
  if (uids.length > WINDOW_ROWS_MAX) throw new BadRequestError(`at most ${WINDOW_ROWS_MAX} UIDs can be named`);
  return uids;
}

/** Throws BadRequestError. */
export function windowOptionsOf(definition: KindDefinition, query: Query): WindowOptions {
  checkParameters(query, PARAMETERS.split(' '));
  if (!definition.namespaced && requestedNamespaces(query).length > 0)
    throw new BadRequestError(`${definition.type} are not namespaced: omit the namespace`);
  const [offset, limit, order] = [query.integer('offset') ?? 0, query.integer('limit') ?? 100, query.get('order')];
  if (offset < 0) throw new BadRequestError('offset must not be negative');
  if (limit < 0 || limit > WINDOW_ROWS_MAX) throw new BadRequestError(`limit must be between 0 and ${WINDOW_ROWS_MAX}`);
  if (!['', 'ascending', 'descending'].includes(order))
    throw new BadRequestError('order must be ascending or descending');
  const [search, sortBy] = [query.get('search').trim(), query.get('sortBy')];
  if (search.split(/\s+/).length > TERMS_MAX) throw new BadRequestError(`search must have at most ${TERMS_MAX} words`);
  const [labelSelector, fieldSelector] = [query.get('labelSelector'), query.get('fieldSelector')];
  const selection = new Selection(definition, { namespace: undefined, labelSelector, fieldSelector });
  const isDefaultOrder = sortValueFor(definition.columns, sortBy) === undefined;
  const statuses = query.all('status').filter((status) => status !== '');
  const view = { selection, search, uids: requestedUids(query), statuses, sortBy: isDefaultOrder ? '' : sortBy };
  return { view, offset, limit, isDescending: order === 'descending' };
}
