export { FormerConfig } from './former-config.ts';
export { previews } from './previews.ts';
export { Proposals } from './proposals.ts';
