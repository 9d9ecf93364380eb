import { byHelm } from '../install/upgrade/deliveries.ts';
import { upgradeSuite } from './upgrade-suite.ts';

upgradeSuite(byHelm, 2);
