import type { FastRules } from '../../fast/contract.ts';
import { headerLists } from '../../fast/headers.ts';
import type { HeaderEdit } from '../../model.ts';

export const rules: FastRules<readonly HeaderEdit[]> = {
  since: '3.4',
  values: headerLists,
  responses: [
    'http-after-response del-headers-bin {{del}},b64dec',
    'http-after-response add-headers-bin {{add}},b64dec',
  ],
};
