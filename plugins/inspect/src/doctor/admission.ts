import { rowsOf, type RenderPlan } from '@haptic/core/contract';
import type { Live } from '../subject.ts';
import { counted } from '../wording.ts';
import type { Diagnosis } from './diagnosis.ts';

/** A burst of writes with an invalid one among them takes about this many checks. */
const CHECKS_IN_A_BURST = 5;

/** From this number on, certificates take most of a check. */
const MANY_CERTIFICATES = 100;

const seconds = (ms: number): string => `${Number((ms / 1000).toFixed(1))} s`;

/** Warns before `haproxy -c` becomes so slow that the webhook denies valid writes. */
export function ofAdmission(
  live: Pick<Live, 'admission' | 'checkMs'> | undefined,
  plan: RenderPlan,
): readonly Diagnosis[] {
  const { admission, checkMs = 0 } = live ?? {};
  if (admission === undefined || checkMs * CHECKS_IN_A_BURST <= admission.deadlineMs) return [];
  const certificates = rowsOf(plan, 'certificates').length;
  const hasMany = certificates >= MANY_CERTIFICATES;
  if (hasMany && admission.skipsUnchangedCertificates) return [];
  return [
    {
      severity: 'warning',
      reason: 'AdmissionSlow',
      subject: 'webhook',
      message: `HAProxy takes ${seconds(checkMs)} to check the configuration with its ${counted(certificates, 'certificate')}; a burst of writes takes up to ${CHECKS_IN_A_BURST} checks, and is denied after ${seconds(admission.deadlineMs)}`,
      next: hasMany
        ? "set the chart's value webhook.skipUnchangedCertificates=true (docs/operate/admission.md)"
        : "give the controller more processor time: the chart's value controller.resources",
    },
  ];
}
