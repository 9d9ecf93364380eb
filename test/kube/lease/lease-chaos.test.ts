import { isSoak } from '../../support/soak.ts';
import { declareLeaseChaos } from './lease-chaos.ts';

declareLeaseChaos({ rounds: isSoak ? 20 : 1, candidates: isSoak ? [2, 3] : [3] });
