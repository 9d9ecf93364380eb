import { isSoak } from '../../support/soak.ts';
import { declareChaos } from './chaos.ts';

declareChaos(
  isSoak
    ? { objects: 10_000, cuts: 200, writes: 100, rounds: 5 }
    : { objects: 600, cuts: 20, writes: 20, rounds: 1 },
);
