// For programs that read folders of objects once and change the text first, such as `haptic migrate`.

export { listFiles } from './files/list-files.ts';
export { readObjects, type Admission, type CheckRegistry } from './objects/read-objects.ts';
