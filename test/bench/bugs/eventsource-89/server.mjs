import * as log from '../shared/log.mjs';
import { serve } from '../shared/sse-server.mjs';

serve(log);
