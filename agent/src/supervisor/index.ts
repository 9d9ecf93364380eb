export { readContainer, sizeFor } from './container-size.ts';
export { parentGone } from './parent-gone.ts';
export { runHaproxy } from './run-haproxy.ts';
