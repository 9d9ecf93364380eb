import type { FastRules } from '../../fast/contract.ts';
import type { HttpsRedirect } from '../../model.ts';

/** A request for which txn.secure is "yes" leaves the fast tier, which covers `certificate`. */
export const rules: FastRules<HttpsRedirect> = {
  values: ({ when }) => (when === 'certificate' ? {} : { on: '', [when]: '' }),
  checks: { on: [['{{never}},set-var(txn.secure) -m found', 'req.hdr(X-Forwarded-Proto,-1) -m str https']] },
};
