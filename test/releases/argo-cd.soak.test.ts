import { byArgoCd } from '../install/upgrade/deliveries.ts';
import { upgradeSuite } from './upgrade-suite.ts';

upgradeSuite(byArgoCd, 1);
