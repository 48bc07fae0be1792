// Types that the page's JSDoc comments share. Those of the REST interface are generated from openapi.json,
// so a field that the page reads and the interface does not have is an error.

import type {components} from './node_modules/.cache/openapi.js';

declare global {
  type Api = components['schemas'];

  /** What dom.js puts into an element. It leaves out false, null and undefined. */
  type Child = Node | string | number | false | null | undefined | Child[];

  /** A span of time in milliseconds since 1970. */
  type Span = {start: number, end: number};
}
