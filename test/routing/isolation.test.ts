import { testIsolation } from './isolation-suite.ts';

testIsolation(3);
