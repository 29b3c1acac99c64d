/** Cases about names, ports and networks. */
import type { StackCase } from '../stack-case.js';
import { API, soon, get, once, post, posted, reach, reachAddress, sh, variable } from './questions.js';

export const queue: StackCase = {
  name: 'queue',
  runsOnLab: true,
  questions: [
    soon('the API has the merged environment', get(8102, `${API}/name`), 'job API'),
    soon('three workers reach an undeclared port by a name with an underscore', get(8102, `${API}/workers`), '3'),
    soon('the API has a log', async (stack) => (await stack.logs('job_api')).trim(), 'job API listens on port 8000'),
    once('the API queues jobs', post(8102, `${API}/jobs`, 'red green blue'), 'queued'),
    soon('the workers finish the jobs', get(8102, `${API}/results`), 'BLUE\nGREEN\nRED'),
    soon('container_name resolves', sh('job_worker', 'redis-cli -h queue_redis ping'), 'PONG'),
    once('a port on which nothing listens is closed', reach('job_api', 'job_queue', 6380), 'closed'),
    once('a folded command keeps its empty argument', sh('job_queue', 'redis-cli config get save'), 'save'),
    once('no variable describes another service', variable('job_worker', 'JOB_API_PORT'), 'not set'),
  ],
  data: posted(8102, `${API}/items`, 'receipt 17'),
};

export const proxy: StackCase = {
  name: 'proxy',
  runsOnLab: true,
  questions: [
    soon('the proxy routes to an alias', get(8103, '/site/name'), 'site'),
    soon('the proxy routes to a service on two networks', get(8103, '/api/name'), 'api'),
    soon("nginx finds a service through Docker's resolver address", get(8103, '/resolved'), 'site'),
    once('an unknown route is not found', get(8103, '/admin'), 'status 404'),
    once('a config keeps its dollar signs', get(8103, '/host', { headers: { host: 'shop.test' } }), 'shop.test'),
    soon('an alias with a dot resolves', reach('api', 'site.internal', 8000), 'open'),
    soon('the API reaches the store by its alias', reach('api', 'primary_store', 6379), 'open'),
    soon(
      'the back network reaches the store',
      reachAddress({ service: 'reports' }, { service: 'store' }, 6379),
      'open',
    ),
    once('the front network cannot reach the store by name', reach('site', 'store', 6379), 'closed'),
    once('nor by address', reachAddress({ service: 'site' }, { service: 'store' }, 6379), 'closed'),
    once(
      'the back network cannot reach the site',
      reachAddress({ service: 'reports' }, { service: 'site' }, 8000),
      'closed',
    ),
    once('an exposed port is not published', get(9000, `${API}/name`), 'no response'),
    once('hostname is set', sh('api', 'hostname'), 'api-host'),
    once('and resolves for other services', reach('site', 'api-host', 9000), 'open'),
  ],
  data: posted(8103, '/api/items', 'order 42'),
};

const platform = 'platform';

export const sharedNetwork: StackCase = {
  name: 'wiki',
  companion: { name: platform },
  questions: [
    soon("the wiki reaches the other project's service by name", get(8109, `${API}/upstream`), 'login'),
    soon('the other project reaches the wiki by name', get(8119, `${API}/upstream`), 'wiki'),
    soon('the wiki reaches its database', reachAddress({ service: 'wiki' }, { service: 'wiki_db' }, 6379), 'open'),
    soon('the other project reaches its private service', reach('login', 'accounts', 8000, platform), 'open'),
    once(
      "the other project cannot reach the wiki's database",
      reachAddress({ service: 'login', project: platform }, { service: 'wiki_db' }, 6379),
      'closed',
    ),
    once(
      "the wiki cannot reach the other project's private service",
      reachAddress({ service: 'wiki' }, { service: 'accounts', project: platform }, 8000),
      'closed',
    ),
  ],
  data: posted(8109, `${API}/items`, 'Main page'),
};
