import { defineFeature } from '../../definition.ts';
import { enforcedWins } from '../../encodings.ts';
import { flag } from '../../value-schemas.ts';

export const proxyHeadersFeature = defineFeature({
  name: 'proxyHeaders',
  doc: 'Sets the headers that applications behind nginx expect.',
  schema: flag,
  guards: false,
  stage: 'edit',
  needs: (isOn) => (isOn ? ['proxyHeaders'] : []),
  enforce: enforcedWins,
  // The rules that both tiers share follow this edit.
  rules: {
    values: (isOn) => ({ on: isOn ? '' : undefined }),
    edits: ['http-request set-var(txn.fast_proxied) bool(true) if { {{on}} -m found }'],
  },
  explain: (isOn) => (isOn ? 'sets X-Real-IP, X-Request-ID and X-Forwarded-*' : 'off'),
});
