export { joined, NONE, orBefore } from './chunks.ts';
export { listCopier } from './copier.ts';
export { fastSchema } from './fast-schema.ts';
export { flatText } from './flat-text.ts';
export { changedKeys, Input, objectKey, optionalWatch, WatchInput } from './input.ts';
export { ListInput, type Groups, type List } from './list.ts';
export { isSameAnswer } from './reads.ts';
export { lastResult, orEqual, perObject, perStore } from './reuse.ts';
export { sameItems } from './same-items.ts';
