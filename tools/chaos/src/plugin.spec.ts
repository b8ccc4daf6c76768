import { describeMutants } from '@toystore/simulate/testing/describe-mutants';
import { campaigns } from './plugin.js';

describeMutants(campaigns);
