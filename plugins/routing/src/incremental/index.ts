export { joined, NONE, orBefore } from './chunks.ts';
export { changedKeys, Input, objectKey, optionalWatch, WatchInput } from './input.ts';
export { ListInput, type Groups, type List } from './list.ts';
export { isSameAnswer } from './reads.ts';
export { lastResult, listCopier, orEqual, perObject, perStore } from './reuse.ts';
