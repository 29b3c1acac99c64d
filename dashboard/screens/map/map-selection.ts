import { setQueryParams } from '../../shell/url-state.js';

export const selectPod = (key: string): void => setQueryParams({ pod: key }, { replace: false });
export const selectNode = (name: string): void => setQueryParams({ node: name, pod: '' }, { replace: false });
