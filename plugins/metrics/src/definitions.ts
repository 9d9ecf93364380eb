import type { MetricDefinition } from '@haptic/core/contract';

/**
 * Metrics of the controller. Other plugins define their own. Labels must not contain objects, hosts, paths or plans, because
 * their number is unlimited.
 */

export const RECONCILIATIONS: MetricDefinition = {
  name: 'haptic_reconciliation_total',
  help: 'Renders for the pods, including failed ones.',
};
export const RECONCILIATION_DURATION: MetricDefinition = {
  name: 'haptic_reconciliation_duration_seconds',
  help: 'Duration of a render for the pods with all its validators.',
};
export const RECONCILIATION_ERRORS: MetricDefinition = {
  name: 'haptic_reconciliation_errors_total',
  help: 'Renders for the pods that failed or were refused. The old configuration keeps serving.',
};
export const RENDERS: MetricDefinition = {
  name: 'haptic_render_total',
  help: 'Completed renders by caller.',
  labels: ['caller'],
};
export const RENDER_DURATION: MetricDefinition = {
  name: 'haptic_render_duration_seconds',
  help: 'Duration of completed renders.',
};
export const RENDER_ERRORS: MetricDefinition = {
  name: 'haptic_render_errors_total',
  help: 'Failed renders for the pods.',
};
export const VALIDATION_DURATION: MetricDefinition = {
  name: 'haptic_validation_duration_seconds',
  help: 'Duration of a validator for one set of files, for all callers and results.',
  labels: ['judge'],
};

export const CONFIG_REJECTED: MetricDefinition = {
  name: 'haptic_config_rejected_total',
  help: 'Refused configurations and plans by reason and validator. Each try counts.',
  labels: ['reason', 'validator'],
};
export const CONFIG_VALIDATED: MetricDefinition = {
  name: 'haptic_config_validated',
  help: '1 for the current reason of the condition Validated, 0 for the others.',
  labels: ['reason'],
};
export const CONFIG_HELD: MetricDefinition = {
  name: 'haptic_config_held',
  help: '1 while a library is missing or has another revision. The old configuration keeps serving.',
};

export const GATE_LATCHED: MetricDefinition = {
  name: 'haptic_gate_latched',
  help: '1 while renders are checked by HAProxy before they are deployed, 0 while they are deployed at once.',
};
export const PROFILES: MetricDefinition = {
  name: 'haptic_profiles',
  help: 'Shared defaults sections in the last accepted plan.',
};
export const RESOURCES: MetricDefinition = {
  name: 'haptic_resources',
  help: 'Watched objects in the last accepted render, by watch.',
  labels: ['watch'],
};

export const APPLIES: MetricDefinition = {
  name: 'haptic_deploy_apply_total',
  help: 'Plans that a pod accepted, by mode. scheduled: the reload waits for the rate limit of the agent.',
  labels: ['pod', 'mode'],
};
export const APPLIES_REJECTED: MetricDefinition = {
  name: 'haptic_apply_rejected_total',
  help: 'Plans that a pod rejected.',
  labels: ['pod'],
};
export const DEPLOY_DURATION: MetricDefinition = {
  name: 'haptic_deploy_duration_seconds',
  help: 'Duration of an accepted plan in a pod.',
  labels: ['mode'],
};
export const RELOADS: MetricDefinition = {
  name: 'haptic_haproxy_reloads_total',
  help: 'Reloads of HAProxy at the end of a deployment. haptic_agent_reloads_total counts all reloads.',
};
export const SKEW: MetricDefinition = {
  name: 'haptic_agent_version_skew_total',
  help: 'Reloads because an older agent did not support an operation of a plan.',
};
export const PROPAGATION: MetricDefinition = {
  name: 'haptic_propagation_seconds',
  help: 'Time from the first change until all pods run it.',
};
export const FLEET_SIZE: MetricDefinition = {
  name: 'haptic_fleet_size',
  help: 'Known HAProxy pods.',
};
export const FLEET_CONVERGED: MetricDefinition = {
  name: 'haptic_fleet_converged',
  help: '1 while all pods run the current plan.',
};

export const IS_LEADER: MetricDefinition = {
  name: 'haptic_leader_is_leader',
  help: '1 in the leading controller.',
};
export const LEADER_TRANSITIONS: MetricDefinition = {
  name: 'haptic_leader_transitions_total',
  help: 'How often this controller gained or lost the leadership.',
};
