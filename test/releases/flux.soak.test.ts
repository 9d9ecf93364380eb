import { byFlux } from '../install/upgrade/deliveries.ts';
import { upgradeSuite } from './upgrade-suite.ts';

upgradeSuite(byFlux, 1);
