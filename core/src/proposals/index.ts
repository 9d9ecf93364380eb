export { FormerConfig } from './former-config.ts';
export { judgeProposal } from './judge-proposal.ts';
export { previews } from './previews.ts';
