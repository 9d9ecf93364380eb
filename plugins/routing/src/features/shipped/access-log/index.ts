import { defineFeature } from '../../definition.ts';
import { enforcedWins } from '../../encodings.ts';
import { flag } from '../../value-schemas.ts';

export const accessLogFeature = defineFeature({
  name: 'accessLog',
  doc: 'False keeps the requests out of the access log.',
  schema: flag,
  guards: false,
  stage: 'prepare',
  needs: (isOn) => (isOn ? [] : ['quiet']),
  enforce: enforcedWins,
  rules: {
    values: (isOn) => ({ off: isOn ? undefined : '' }),
    edits: ['http-request set-log-level silent if { {{off}} -m found }'],
    // Few routes have it, and each rule of the exit costs all others.
    isLate: true,
  },
  explain: (isOn) => `requests are ${isOn ? '' : 'not '}logged`,
});
